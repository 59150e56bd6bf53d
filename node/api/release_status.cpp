#include "node/api/release_status.h"

#include "node/api/values.h"

#include <algorithm>
#include <cstddef>
#include <string>

namespace shoal::api {
namespace {

template <class Document>
const Document& field_or_null(const Document& object, const char* name) {
    static const Document kNull;
    const auto found = object.find(name);
    return found == object.end() ? kNull : *found;
}

template <class Document>
std::string text_field(const Document& object, const char* name) {
    const Document& value = field_or_null(object, name);
    return value.is_string() ? value.template get<std::string>() : std::string{};
}

template <class Document>
std::uint64_t count_field(const Document& object, const char* name) {
    const Document& value = field_or_null(object, name);
    return value.is_number_unsigned() ? value.template get<std::uint64_t>() : 0;
}

template <class Document>
bool flag_field(const Document& object, const char* name) {
    const Document& value = field_or_null(object, name);
    return value.is_boolean() && value.template get<bool>();
}

// The state of the slot's replica of the current version; empty if no such replica is placed.
template <class Document>
std::string updated_state(const Document& slot) {
    const bool outdated = flag_field(slot, "outdated");
    auto state = text_field(outdated ? field_or_null(slot, "successor") : slot, "state");
    if (state == "pending" || state == "waiting") state.clear();
    return state;
}

// A replica of a batch is not finished while it runs.
template <class Document>
bool has_reached_goal(const Document& slot, const std::string& state) {
    return slot.contains("attempt") ? state == "complete" : is_healthy_or_complete(state);
}

template <class Document>
bool is_steady_slot(const Document& slot, WallTime now) {
    if (flag_field(slot, "outdated")) return false;
    const auto state = text_field(slot, "state");
    if (state != "healthy" || slot.contains("attempt")) return state == "complete";
    const auto since = parse_time(text_field(slot, "since"));
    return since && now.ms - since->ms >= kSteadyAfter.count();
}

}  // namespace

template <class Document>
ReleaseStatus release_status(const Document& job, WallTime now) {
    ReleaseStatus out{.wanted = count_field(job, "replicas")};
    std::uint64_t steady = 0;
    const Document& slots = field_or_null(job, "slots");
    const std::size_t listed = slots.is_array() ? slots.size() : 0;
    for (std::size_t i = 0; i < listed; ++i) {
        const auto state = updated_state(slots[i]);
        if (!state.empty()) ++out.updated;
        if (has_reached_goal(slots[i], state)) ++out.healthy;
        if (is_steady_slot(slots[i], now)) ++steady;
    }
    out.wanted = std::max<std::uint64_t>(out.wanted, listed);
    out.steady = steady == out.wanted;
    return out;
}

template ReleaseStatus release_status(const nlohmann::json& job, WallTime now);
template ReleaseStatus release_status(const nlohmann::ordered_json& job, WallTime now);

nlohmann::json release_json(const ReleaseStatus& status) {
    return {{"wanted", status.wanted},
            {"updated", status.updated},
            {"healthy", status.healthy},
            {"steady", status.steady}};
}

ReleaseStatus read_release(const nlohmann::ordered_json& job, WallTime now) {
    const auto& release = field_or_null(job, "release");
    if (!release.is_object()) return release_status(job, now);
    return {.wanted = count_field(release, "wanted"),
            .updated = count_field(release, "updated"),
            .healthy = count_field(release, "healthy"),
            .steady = flag_field(release, "steady")};
}

}  // namespace shoal::api
