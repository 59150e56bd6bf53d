// The differences between two versions of a job, field by field. The fields are those of the table
// in node/job/members.h.
#pragma once

#include "node/job/spec.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::api {

struct FieldChange {
    enum class Kind : std::uint8_t { Changed, Added, Removed };
    enum class Visibility : std::uint8_t {
        Always,
        OnRequest,  // The values may contain passwords.
        Never,      // The field is a secret, and `before` and `after` are null.
    };

    std::string field{};  // "restart", "environment.MODE", "files./etc/a.conf"
    Kind kind = Kind::Changed;
    Visibility visibility = Visibility::OnRequest;
    bool replaces_containers = false;
    // The values as the API has them. The value of a file describes it, without its content.
    nlohmann::json before{};
    nlohmann::json after{};
    bool reloads_containers = false;  // The containers keep running, and get new files.
};

// Compares two jobs in their JSON form, in the order of the table. A field that `before` lacks has
// its default, as at an older node. A field that `after` lacks is not compared.
[[nodiscard]] std::vector<FieldChange> diff_jobs(const nlohmann::json& before,
                                                 const nlohmann::json& after);

[[nodiscard]] std::vector<FieldChange> diff_specs(const job::Spec& before, const job::Spec& after);

// "restart: never -> always", or "environment.MODE: changed" if the values are not shown. The text
// can contain control characters.
[[nodiscard]] std::string change_text(const FieldChange& change, bool show_values);

// The field `schedule` of a job as text: "0 2 * * * (Asia/Shanghai); @weekly".
[[nodiscard]] std::string schedules_text(const nlohmann::json& schedules);

// {"field", "change", "replaces_containers"}, with "before" and "after" if the values are shown,
// and with "reloads_containers" if that is true.
[[nodiscard]] nlohmann::ordered_json change_json(const FieldChange& change, bool show_values);

}  // namespace shoal::api
