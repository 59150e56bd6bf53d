#include "cli/deploy/pod_flags.h"

#include "cli/deploy/flag_values.h"
#include "node/base/ascii.h"
#include "node/compose/fields/service_names.h"
#include "node/compose/yaml/reading.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

struct FlagField {
    std::string key{};
    std::string value{};
};

// Splits "KEY=VALUE,..." at each comma that another of the keys follows, so that a command or a
// header can contain commas.
template <std::size_t N>
Result<std::vector<FlagField>> split_flag_fields(std::string_view text,
                                                 const std::array<std::string_view, N>& keys) {
    std::vector<FlagField> out;
    for (std::size_t begin = 0; begin <= text.size();) {
        const auto part = text.substr(begin, text.find(',', begin) - begin);
        begin += part.size() + 1;
        const auto equals = part.find('=');
        const std::string key{part.substr(0, equals)};
        const bool is_word =
            key.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-") == std::string::npos;
        if (equals != std::string_view::npos && std::ranges::count(keys, key) > 0) {
            out.push_back({key, std::string{part.substr(equals + 1)}});
        } else if (!out.empty() && (equals == std::string_view::npos || !is_word)) {
            out.back().value.append(",").append(part);
        } else {
            return fail(Errc::Malformed, ("'" + key)
                                             .append("' is not a valid KEY=VALUE; the keys are ")
                                             .append(join({keys.begin(), keys.end()}, ", ")));
        }
    }
    return out;
}

Json probe_test(const FlagField& field) {
    if (field.key == "cmd") return Json::array({"CMD-SHELL", field.value});
    if (field.key == "tcp") return Json::array({"TCP", field.value});
    if (field.key != "grpc")
        return Json::array({field.key == "http" ? "HTTP" : "HTTPS", field.value});
    const auto slash = field.value.find('/');
    Json out = Json::array({"GRPC", field.value.substr(0, slash)});
    if (slash != std::string::npos) out.push_back(field.value.substr(slash + 1));
    return out;
}

Result<void> set_probe_field(Json& probe, const FlagField& field) {
    auto name = field.key;
    Result<Json> value = Json(field.value);
    if (name == "delay" || name == "interval" || name == "timeout") {
        name += "_ms";
        value = parse_duration_flag(field.value);
    } else if (name == "retries" || name == "successes") {
        value = parse_number_flag(field.value);
    } else if (name != "type" && name != "container") {
        if (probe.contains("test")) {
            return fail(Errc::Malformed, "give only one of http, https, tcp, grpc and cmd");
        }
        const auto port = field.value.substr(0, field.value.find('/'));
        if (name != "cmd" && parse_number<std::uint16_t>(port).value_or(0) == 0) {
            return fail(Errc::Malformed, name + ": expected a port first, as in http=8080/healthz");
        }
        name = "test";
        value = probe_test(field);
    }
    if (!value) return fail(Errc::Malformed, field.key + ": " + value.error().detail);
    probe[name] = std::move(*value);
    return {};
}

Result<Json> parse_container_flag(const std::string& text, const char* role) {
    constexpr auto kKeys =
        std::to_array<std::string_view>({"name", "image", "user", "env", "command"});
    const auto fields = split_flag_fields(text, kKeys);
    if (!fields) return fail(fields.error());
    Json out{{"role", role}};
    for (const auto& [key, value] : *fields) {
        if (key == "command") {
            const auto words = compose::split_words(value);
            if (!words) return fail(Errc::Malformed, "command: a closing quote is missing");
            out[key] = *words;
        } else if (key == "env") {
            const auto equals = value.find('=');
            if (equals == std::string::npos)
                return fail(Errc::Malformed, "expected env=NAME=VALUE");
            out["environment"][value.substr(0, equals)] = value.substr(equals + 1);
        } else if (key == "user") {
            out["process"][key] = value;
        } else {
            out[key] = value;
        }
    }
    if (!out.contains("name")) return fail(Errc::Malformed, "name=NAME is missing");
    return out;
}

Json joined_services(const Json& services) {
    Json out = Json::array();
    for (const Json& service : services) {
        const auto same = std::find_if(out.begin(), out.end(), [&](const Json& known) {
            return member(known, "name") == member(service, "name");
        });
        if (same == out.end()) {
            out.push_back(service);
            continue;
        }
        for (const Json& port : items_at(service, "ports")) {
            (*same)["ports"].push_back(port);
        }
    }
    return out;
}

}  // namespace

Result<Json> parse_probe_flag(const std::string& text) {
    constexpr auto kKeys = std::to_array<std::string_view>(
        {"type", "http", "https", "tcp", "grpc", "cmd", "header", "delay", "interval", "timeout",
         "retries", "successes", "container"});
    const auto fields = split_flag_fields(text, kKeys);
    if (!fields) return fail(fields.error());
    Json out = Json::object();
    for (const FlagField& field : *fields) {
        if (field.key == "header") continue;
        if (auto done = set_probe_field(out, field); !done) return fail(done.error());
    }
    if (!out.contains("test")) {
        return fail(Errc::Malformed, "one of http, https, tcp, grpc and cmd is missing");
    }
    for (const FlagField& field : *fields) {
        if (field.key != "header") continue;
        if (!out["test"][0].get<std::string>().starts_with("HTTP")) {
            return fail(Errc::Malformed, "only http and https take a header");
        }
        out["test"].push_back(field.value);
    }
    return out;
}

Result<Json> parse_service_flag(const std::string& text) {
    const auto colon = text.find(':');
    Json out{{"name", text.substr(0, colon)}};
    if (colon == std::string::npos) return out;
    const auto port = compose::parse_service_port(std::string_view{text}.substr(colon + 1));
    if (!port) {
        return fail(Errc::Malformed,
                    "'" + text + "' is not NAME[:PORT:TARGET[/udp]], such as api:80:8080");
    }
    out["ports"].push_back({{"port", port->port},
                            {"target", port->target},
                            {"protocol", port->protocol == job::Protocol::Udp ? "udp" : "tcp"}});
    return out;
}

Result<Json> parse_init_container_flag(const std::string& text) {
    return parse_container_flag(text, "init");
}

Result<Json> parse_sidecar_flag(const std::string& text) {
    return parse_container_flag(text, "sidecar");
}

void complete_pod_flags(Json& job) {
    if (job.contains("services")) job["services"] = joined_services(job["services"]);
    if (!job.contains("containers")) return;
    const auto image = text_at(job, "image");
    const Json own_mounts = items_at(job, "mounts");
    Json mounts = own_mounts;
    for (Json& container : job["containers"]) {
        if (!container.contains("image")) container["image"] = image;
        for (Json mount : own_mounts) {
            mount["container"] = container["name"];
            mounts.push_back(std::move(mount));
        }
    }
    job["mounts"] = std::move(mounts);
}

}  // namespace shoal::cli
