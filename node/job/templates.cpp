#include "node/job/templates.h"

#include "node/base/ascii.h"
#include "node/base/hash.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>

namespace shoal::job {
namespace {

constexpr std::string_view kLabelField = ".Service.Labels.";
constexpr std::string_view kBlanks = " \t\r\n";
constexpr auto kPlainFields = std::to_array<std::string_view>(
    {".Service.ID", ".Service.Name", ".Node.ID", ".Node.Hostname", ".Node.Platform.Architecture",
     ".Node.Platform.OS", ".Task.ID", ".Task.Name", ".Task.Slot", ".Replica.Index", ".Replica.ID",
     ".Replica.Hostname", ".Replica.Address", ".Replica.NodeName", ".Replica.NodeAddress"});

// Takes a word and the blanks behind it off the text, if the text begins with it.
bool skip_word(std::string_view& text, std::string_view word) {
    if (!text.starts_with(word)) return false;
    text = trim(text.substr(word.size()), kBlanks);
    return true;
}

// The field that the text between two pairs of braces names; empty if it is anything else.
std::string field_in(std::string_view action) {
    action = trim(action, kBlanks);
    if (skip_word(action, "index")) {  // index .Service.Labels "KEY"
        const bool is_label = skip_word(action, ".Service.Labels") && action.starts_with('"') &&
                              action.find_first_of("\"\\", 1) == action.size() - 1 &&
                              action.ends_with('"');
        if (!is_label) return {};
        return std::string{kLabelField}.append(action.substr(1, action.size() - 2));
    }
    const bool is_label =
        action.starts_with(kLabelField) && action.size() > kLabelField.size() &&
        action.find_first_of(" \t\r\n|.", kLabelField.size()) == std::string::npos;
    const bool is_plain = std::ranges::find(kPlainFields, action) != kPlainFields.end();
    return is_label || is_plain ? std::string{action} : std::string{};
}

std::string hex_digest(const std::string& text, std::size_t digits) {
    std::string out;
    auto hash = siphash({}, to_bytes(text));
    for (std::size_t i = 0; i < digits; ++i, hash >>= 4U) {
        out += std::string_view{"0123456789abcdef"}[hash & 15U];
    }
    return out;
}

constexpr std::size_t kIdDigits = 16;

// Swarm calls the service "shop/db" "shop_db".
std::string swarm_name(std::string job) {
    std::ranges::replace(job, '/', '_');
    return job;
}

std::optional<std::string> replica_field(const ReplicaIdentity& replica, const std::string& field) {
    if (field == ".Node.ID") return replica.node_id;
    if (field == ".Node.Hostname" || field == ".Replica.NodeName") return replica.node_name;
    if (field == ".Replica.NodeAddress") return replica.node_address;
    if (field == ".Replica.Index") return std::to_string(replica.index);
    if (field == ".Node.Platform.Architecture") return replica.architecture;
    if (field == ".Node.Platform.OS") return "linux";
    // As under Swarm, a global service has the node's ID in place of a slot.
    auto slot = replica.global ? replica.node_id : std::to_string(replica.index + 1);
    if (field == ".Task.Slot") return slot;
    const auto name = swarm_name(replica.job) + "." + slot + ".";
    auto id = hex_digest(name + replica.node_id + "." + std::to_string(replica.epoch), kIdDigits);
    if (field == ".Task.ID" || field == ".Replica.ID") return id;
    if (field == ".Task.Name") return name + id;
    return std::nullopt;
}

// A text that is no host name loses what does not fit, and ends in a hash so that it stays
// distinct. An empty one stays empty, which asks for the default.
std::string as_host_name(const std::string& text) {
    constexpr std::size_t kKeptMax = 54;
    constexpr std::size_t kHashDigits = 8;
    if (text.empty() || is_host_name(text)) return text;
    std::string out;
    for (const char c : text.substr(0, kKeptMax)) {
        if (is_host_name({&c, 1})) {
            out += c;
        } else if (!out.empty() && out.back() != '-') {
            out += '-';
        }
    }
    if (!out.empty() && out.back() != '-') out += '-';
    return out + hex_digest(text, kHashDigits);
}

// Swarm leaves the arguments alone, so these get only the fields of `.Replica`.
void fill_in_values(Template& container, const FieldValue& value_of) {
    for (auto& [name, value] : container.environment) {
        value = replace_fields(value, value_of);
    }
    const FieldValue of_replica = [&](const std::string& field) {
        return field.starts_with(".Replica.") ? value_of(field) : std::nullopt;
    };
    for (auto* words : {&container.entrypoint, &container.command}) {
        for (auto& word : *words) {
            word = replace_fields(word, of_replica);
        }
    }
}

}  // namespace

std::string replace_fields(std::string_view text, const FieldValue& value_of) {
    std::string out;
    while (out.size() <= kSpecTextMax) {
        const auto close = text.find("}}");
        if (close == std::string_view::npos) return out.append(text);
        const auto open = text.substr(0, close).rfind("{{");
        const auto field = open == std::string_view::npos
                               ? std::string{}
                               : field_in(text.substr(open + 2, close - open - 2));
        const auto value = field.empty() ? std::nullopt : value_of(field);
        out.append(text.substr(0, value ? open : close + 2)).append(value.value_or(""));
        text.remove_prefix(close + 2);
    }
    return out;
}

bool has_fields(std::string_view text) {
    bool found = false;
    (void)replace_fields(text, [&](const std::string& /*field*/) {
        found = true;
        return std::string{};
    });
    return found;
}

bool is_host_name_template(std::string_view text) {
    return is_host_name(
        replace_fields(text, [](const std::string& /*field*/) { return std::string{"x"}; }));
}

std::optional<std::string> service_field(const std::string& job,
                                         const std::map<std::string, std::string>& labels,
                                         const std::string& field) {
    if (field == ".Service.ID") return hex_digest(job, kIdDigits);
    if (field == ".Service.Name") return swarm_name(job);
    if (!field.starts_with(kLabelField)) return std::nullopt;
    const auto key = field.substr(kLabelField.size());
    if (const auto label = labels.find(key); label != labels.end()) return label->second;
    // `docker stack deploy` gives this label to every service.
    return std::string{key == "com.docker.stack.namespace" ? project_of(job) : ""};
}

void fill_in_templates(Template& container, const ReplicaIdentity& replica) {
    if (!container.templates) return;
    const FieldValue value_of = [&](const std::string& field) {
        auto value = service_field(replica.job, container.labels, field);
        return value ? value : replica_field(replica, field);
    };
    auto& hostname = container.process.hostname;
    hostname = as_host_name(replace_fields(hostname, value_of));
    fill_in_values(container, [&](const std::string& field) {
        if (field != ".Replica.Hostname") return value_of(field);
        return std::optional{hostname.empty() ? replica.default_hostname : hostname};
    });
}

void fill_in_address(Template& container, const std::string& address) {
    if (!container.templates) return;
    fill_in_values(container, [&](const std::string& field) {
        return field == ".Replica.Address" ? std::optional{address} : std::nullopt;
    });
}

std::string templated_slot_name(const Spec& spec, std::uint32_t index) {
    if (!spec.container.templates || spec.global) return {};
    bool has_slot = false;
    bool has_other = false;
    const auto value_of = [&](const std::string& field) -> std::optional<std::string> {
        if (field == ".Task.Slot" || field == ".Replica.Index") {
            has_slot = true;
            return std::to_string(field == ".Task.Slot" ? index + 1 : index);
        }
        auto value = service_field(spec.name, spec.container.labels, field);
        has_other = has_other || !value;
        return value;
    };
    const auto name = replace_fields(spec.container.process.hostname, value_of);
    return has_slot && !has_other ? as_host_name(name) : std::string{};
}

Result<void> validate_templates(const Spec& spec) {
    const auto& container = spec.container;
    const auto& hostname = container.process.hostname;
    if (!hostname.empty() && !is_host_name_template(hostname)) {
        return fail(Errc::Malformed, "process.hostname: '" + hostname.substr(0, 64) +
                                         "': expected templates such as {{.Task.Slot}}, and " +
                                         kHostNameRule);
    }
    for (const std::string field : {".Replica.Hostname", ".Replica.Address"}) {
        if (hostname.find(field) == std::string::npos) continue;
        return fail(Errc::Malformed, "process.hostname: cannot contain " + field);
    }
    const FieldValue value_of = [&](const std::string& field) {
        return service_field(spec.name, container.labels, field);
    };
    std::size_t size = 0;
    for (const auto& [name, value] : container.environment) {
        size += replace_fields(value, value_of).size();
        if (size > kSpecTextMax) {
            return fail(Errc::TooLarge,
                        "environment: more than 64 KiB once its templates are filled in");
        }
    }
    return {};
}

}  // namespace shoal::job
