#include "node/compose/loader/merge_rules.h"

#include "node/compose/yaml/json.h"

#include <algorithm>
#include <array>

namespace shoal::compose {
namespace {

// Two items that say the same are one, be it 80 or "80".
std::string whole_item(const Value& item) {
    return item.is_scalar() ? item.text : to_json(item).dump();
}

template <char Sign>
std::string text_before(const Value& item) {
    return item.is_scalar() ? item.text.substr(0, item.text.find(Sign)) : whole_item(item);
}

// "db=10.0.0.1" or "db:10.0.0.1"
std::string host_of_item(const Value& item) {
    return item.text.substr(0, item.text.find_first_of("=:"));
}

std::string path_of_item(const Value& item) {
    return item.is_scalar() ? item.text : at(item, "path").text;
}

std::string subnet_of_item(const Value& item) {
    return at(item, "subnet").text;
}

// "SOURCE:TARGET:OPTIONS", "TARGET" or the long form.
std::string target_of_item(const Value& item) {
    auto out = at(item, "target").text;
    if (item.is_scalar()) {
        const auto colon = item.text.find(':');
        out = colon == std::string::npos ? item.text : item.text.substr(colon + 1);
        out = out.substr(0, out.find(':'));
    }
    while (out.size() > 1 && out.ends_with('/')) {
        out.pop_back();
    }
    return out;
}

// A config or secret is where its `target` says, else at a place made of its name.
std::string target_of_file(const Value& item, const std::string& folder) {
    const auto& said = at(item, "target");
    const auto& name = (item.is_scalar() ? item : is_said(said) ? said : at(item, "source")).text;
    return name.starts_with('/') ? name : folder + name;
}

std::string target_of_config(const Value& item) {
    return target_of_file(item, "/");
}

std::string target_of_secret(const Value& item) {
    return target_of_file(item, "/run/secrets/");
}

std::string of_port(std::string ip, const std::string& published, const std::string& inside,
                    std::string protocol) {
    if (ip == "0.0.0.0") ip.clear();
    std::transform(protocol.begin(), protocol.end(), protocol.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return ip + "|" + published + "|" + inside + "|" + (protocol.empty() ? "tcp" : protocol);
}

// "IP:PUBLISHED:TARGET/PROTOCOL" with less and less of it, or the long form.
std::string port_of_item(const Value& item) {
    if (!item.is_scalar()) {
        return of_port(at(item, "host_ip").text, at(item, "published").text,
                       at(item, "target").text, at(item, "protocol").text);
    }
    std::string rest = item.text;
    // Takes off what stands behind the last of these signs.
    const auto take = [&rest](char sign) {
        const auto found = rest.rfind(sign);
        if (found == std::string::npos) return std::string{};
        auto out = rest.substr(found + 1);
        rest.resize(found);
        return out;
    };
    const auto protocol = take('/');
    const auto inside = take(':');
    if (inside.empty()) return of_port({}, {}, rest, protocol);
    if (rest.find(':') == std::string::npos) return of_port({}, rest, inside, protocol);
    const auto published = take(':');
    return of_port(rest, published, inside, protocol);
}

constexpr auto kMergeRules = std::to_array<MergeRule>({
    {"services.*.command", Merging::Later},
    {"services.*.entrypoint", Merging::Later},
    {"services.*.x-shoal.on_change.check", Merging::Later},
    {"services.*.healthcheck.test", Merging::Later},
    {"services.*.x-shoal.routes", Merging::Later},
    {"services.*.x-shoal.schedule", Merging::Later},
    {"jobs.*.triggers.schedule", Merging::Later},

    {"services.*.environment", Merging::Settings},
    {"services.*.labels", Merging::Settings},
    {"services.*.annotations", Merging::Settings},
    {"services.*.sysctls", Merging::Settings},
    {"services.*.deploy.labels", Merging::Settings},
    {"services.*.build.args", Merging::Settings},
    {"services.*.build.labels", Merging::Settings},
    {"services.*.build.additional_contexts", Merging::Settings},
    {"networks.*.labels", Merging::Settings},
    {"volumes.*.labels", Merging::Settings},
    {"configs.*.labels", Merging::Settings},
    {"secrets.*.labels", Merging::Settings},

    {"services.*.depends_on", Merging::Names},
    {"services.*.networks", Merging::Names},
    {"services.*.models", Merging::Names},

    {"services.*.ports", Merging::Items, port_of_item},
    {"services.*.volumes", Merging::Items, target_of_item},
    {"services.*.devices", Merging::Items, target_of_item},
    {"services.*.configs", Merging::Items, target_of_config},
    {"services.*.secrets", Merging::Items, target_of_secret},
    {"services.*.env_file", Merging::Items, path_of_item},
    {"services.*.label_file", Merging::Items, whole_item},
    {"services.*.tmpfs", Merging::Items, text_before<':'>},
    {"services.*.extra_hosts", Merging::Items, host_of_item},
    {"services.*.build.extra_hosts", Merging::Items, host_of_item},
    {"services.*.dns", Merging::Items, whole_item},
    {"services.*.dns_search", Merging::Items, whole_item},
    {"services.*.blkio_config.weight_device", Merging::Items, path_of_item},
    {"services.*.blkio_config.device_read_bps", Merging::Items, path_of_item},
    {"services.*.blkio_config.device_read_iops", Merging::Items, path_of_item},
    {"services.*.blkio_config.device_write_bps", Merging::Items, path_of_item},
    {"services.*.blkio_config.device_write_iops", Merging::Items, path_of_item},
    {"networks.*.ipam.config", Merging::Items, subnet_of_item},

    {"services.*.build", Merging::Build},
    {"services.*.logging", Merging::Driver},
});

constexpr MergeRule kPlainRule{"", Merging::Plain, whole_item};

}  // namespace

const MergeRule& merge_rule(const Path& path) {
    const auto* const found =
        std::find_if(kMergeRules.begin(), kMergeRules.end(),
                     [&](const MergeRule& rule) { return matches(rule.pattern, path); });
    return found == kMergeRules.end() ? kPlainRule : *found;
}

}  // namespace shoal::compose
