#include "node/compose/fields/service_names.h"

#include "node/base/ascii.h"
#include "node/job/words.h"

#include <cstdint>
#include <utility>

namespace shoal::compose {
namespace {

job::ServiceName read_service_name(const Member& member, Problems& problems) {
    job::ServiceName out{.name = member.key};
    if (!job::is_host_name(out.name)) {
        problems.unfit({Value::Kind::Text, member.mark, member.key}, "services",
                       job::kHostNameRule);
    }
    if (is_said(member.value) && member.value.kind != Value::Kind::Map) {
        problems.unfit(member.value, member.key, "a map, such as {ports: ['80:8080']}");
    }
    const Value& ports = at(member.value, "ports");
    if (is_said(ports) && ports.kind != Value::Kind::List) {
        problems.unfit(ports, "ports", "a list of PORT:TARGET[/udp]");
    }
    for (const Value& item : ports.items) {
        if (auto port = parse_service_port(item.text)) {
            out.ports.push_back(std::move(*port));
        } else {
            problems.unfit(item, "ports", "PORT:TARGET[/udp], such as 80:8080");
        }
    }
    const auto flag = [&](const char* key) {
        const Value& value = at(member.value, key);
        return is_said(value) && read_truth(value, key, problems).value_or(false);
    };
    out.headless = flag("headless");
    out.publish_not_ready = flag("publish_not_ready");
    return out;
}

}  // namespace

std::optional<job::ServicePort> parse_service_port(std::string_view text) {
    const bool is_udp = text.ends_with("/udp");
    if (is_udp || text.ends_with("/tcp")) text.remove_suffix(4);
    const auto colon = text.find(':');
    if (colon == std::string_view::npos) return std::nullopt;
    const job::ServicePort out{
        .port = parse_number<std::uint16_t>(text.substr(0, colon)).value_or(0),
        .target = parse_number<std::uint16_t>(text.substr(colon + 1)).value_or(0),
        .protocol = is_udp ? job::Protocol::Udp : job::Protocol::Tcp};
    if (out.port == 0 || out.target == 0) return std::nullopt;
    return out;
}

void read_service_names(const Value& extension, job::Naming& out, Problems& problems) {
    const Value& services = at(extension, "services");
    if (is_said(services) && services.kind != Value::Kind::Map) {
        problems.unfit(services, "services", "a map, such as {api: {ports: ['80:8080']}}");
    }
    for (const Member& member : services.members) {
        out.services.push_back(read_service_name(member, problems));
    }
    if (const Value& name = at(extension, "namespace"); is_said(name)) {
        out.name_space = read_text(name, "namespace", problems).value_or("");
    }
}

}  // namespace shoal::compose
