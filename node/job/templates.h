// Swarm's templates, such as `{{.Task.Slot}}`, and shoal's own of `.Replica`: one field in double
// braces. All other text in braces, such as that of Jinja or Prometheus, stays as it is.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::job {

// The value of a field, such as ".Task.Slot" or ".Service.Labels.KEY". Without a value the template
// stays as it is.
using FieldValue = std::function<std::optional<std::string>(const std::string& field)>;

// The result is cut short once it is longer than kSpecTextMax, which validate_templates() refuses.
[[nodiscard]] std::string replace_fields(std::string_view text, const FieldValue& value_of);

[[nodiscard]] bool has_fields(std::string_view text);

// Whether the text is a host name, given that its fields are words.
[[nodiscard]] bool is_host_name_template(std::string_view text);

// The value of a field of `.Service`; nothing for other fields.
[[nodiscard]] std::optional<std::string> service_field(
    const std::string& job, const std::map<std::string, std::string>& labels,
    const std::string& field);

// What the fields of `.Task`, `.Node` and `.Replica` are made from.
struct ReplicaIdentity {
    std::string job{};
    bool global = false;
    std::uint32_t index = 0;
    std::uint64_t epoch = 0;
    std::string node_id{};
    std::string node_name{};
    std::string architecture{};
    std::string node_address{};
    std::string default_hostname{};
};

// Fills in the environment and the host name if the container asks for that, and the fields of
// `.Replica` in the entrypoint and the command. The host name is made valid whatever the values
// are.
void fill_in_templates(Template& container, const ReplicaIdentity& replica);

// Fills in {{.Replica.Address}}, which is known only once the replica has its network.
void fill_in_address(Template& container, const std::string& address);

// The host name of a slot if it depends on the slot and is the same on every node; else empty.
[[nodiscard]] std::string templated_slot_name(const Spec& spec, std::uint32_t index);

// Checks the host name and the size of the filled-in environment.
[[nodiscard]] Result<void> validate_templates(const Spec& spec);

}  // namespace shoal::job
