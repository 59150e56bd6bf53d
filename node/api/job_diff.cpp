#include "node/api/job_diff.h"

#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/api/json.h"
#include "node/api/stopped.h"
#include "node/base/ascii.h"
#include "node/job/members.h"
#include "node/job/route_rules.h"
#include "node/job/shares.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>

namespace shoal::api {
namespace {

using nlohmann::json;
using Visibility = FieldChange::Visibility;

struct ComparedField {
    std::string name{};
    bool replaces_containers = false;
};

// A field replaces containers if it is stored in the job's template. `mode` does so too, because
// the replicas get other numbers.
std::vector<ComparedField> compared_fields() {
    const job::Spec spec{};
    const void* begin = &spec.container;
    const void* end = &spec.container + 1;
    std::vector<ComparedField> out;
    job::each_member(spec, [&](const job::Member& row, const auto& /*form*/, const auto& field) {
        if (std::string_view{row.name} == "hold") return;  // It describes one release only.
        const std::less<> precedes{};
        const void* address = &field;
        const bool in_template = !precedes(address, begin) && precedes(address, end);
        out.push_back({row.name, in_template || std::string_view{row.name} == "mode"});
    });
    return out;
}

// Variables, labels, files and commands can contain passwords. So can any list or object that is
// not named here.
Visibility visibility_of(std::string_view field, const json& before, const json& after) {
    field.remove_prefix(field.rfind('.') + 1);  // "containers.proxy.image" is treated as "image".
    constexpr auto kPrivate = std::to_array<std::string_view>({"environment", "labels", "files"});
    constexpr auto kPublic = std::to_array<std::string_view>(
        {"ports", "expose", "aliases", "networks", "constraints", "spread", "mounts", "after",
         "process", "schedule", "update", "rollback", "secrets", "standby", "backup"});
    if (std::ranges::find(kPrivate, field) != kPrivate.end()) return Visibility::OnRequest;
    if (std::ranges::find(kPublic, field) != kPublic.end()) return Visibility::Always;
    return before.is_structured() || after.is_structured() ? Visibility::OnRequest
                                                           : Visibility::Always;
}

// Removes what must not be shown of a file.
void redact_file(FieldChange& change) {
    if (member(change.before, "secret") == true || member(change.after, "secret") == true) {
        change.visibility = Visibility::Never;
        change.before = nullptr;
        change.after = nullptr;
    }
    for (json* file : {&change.before, &change.after}) {
        if (!file->is_object()) continue;
        for (const char* key : {"target", "container", "secret", "content", "content_base64"}) {
            file->erase(key);
        }
    }
}

FieldChange change_between(const ComparedField& field, const json& before, const json& after) {
    FieldChange out;
    out.field = field.name;
    if (before.is_null()) out.kind = FieldChange::Kind::Added;
    if (after.is_null()) out.kind = FieldChange::Kind::Removed;
    out.visibility = visibility_of(field.name, before, after);
    out.replaces_containers = field.replaces_containers;
    out.before = before;
    out.after = after;
    if (field.name == "files") redact_file(out);
    return out;
}

json routes_by_label(const json& routes) {
    auto out = json::object();
    for (const auto& route : routes) {
        if (!route.is_object()) continue;
        out[job::route_label({.host = text_at(route, "host"),
                              .path = route.contains("path") ? text_at(route, "path") : "/",
                              .exact = member(route, "exact") == true,
                              .prefix = member(route, "prefix") == true})] = route;
    }
    return out;
}

// "/etc/app.conf", or "proxy:/etc/app.conf" in an additional container.
std::string file_label(const json& file) {
    const auto container = text_at(file, "container");
    return (container.empty() ? "" : container + ":") + text_at(file, "target");
}

// The entries of a field by name, if they have names.
json named_entries(const std::string& field, const json& value) {
    if (field == "routes") return routes_by_label(value);
    if (field != "files" && field != "containers")
        return value.is_object() ? value : json::object();
    auto out = json::object();
    for (const auto& item : value) {
        const auto name = field == "files" ? file_label(item) : text_at(item, "name");
        if (!name.empty()) out[name] = item;
    }
    return out;
}

// A stated OOM score of 0 is stored outside the template.
bool toggles_zero_oom_score(const FieldChange& change) {
    return change.field.ends_with("process.oom_score_adj") &&
           change.kind != FieldChange::Kind::Changed && (change.before == 0 || change.after == 0);
}

void add_field_changes(const ComparedField& field, const json& before, const json& after,
                       std::vector<FieldChange>& out) {
    const auto old_entries = named_entries(field.name, before);
    const auto new_entries = named_entries(field.name, after);
    auto all = old_entries;
    all.update(new_entries);
    const auto count = out.size();
    for (const auto& entry : all.items()) {
        const auto& old_value = member(old_entries, entry.key());
        const auto& new_value = member(new_entries, entry.key());
        if (old_value == new_value) continue;
        out.push_back(change_between(field, old_value, new_value));
        out.back().field.append(".").append(entry.key());
        if (toggles_zero_oom_score(out.back())) out.back().replaces_containers = false;
    }
    if (out.size() > count) return;
    // If no file differs, their order does.
    const auto order_of = [](const json& files) {
        auto targets = json::array();
        for (const auto& file : files) {
            targets.push_back(file_label(file));
        }
        return targets;
    };
    out.push_back(field.name == "files" ? change_between(field, order_of(before), order_of(after))
                                        : change_between(field, before, after));
}

// A container that stays is compared field by field, as the job is.
void add_container_changes(const ComparedField& field, const json& before, const json& after,
                           std::vector<FieldChange>& out) {
    std::vector<FieldChange> whole;
    add_field_changes(field, before, after, whole);
    for (FieldChange& change : whole) {
        if (!change.before.is_object() || !change.after.is_object()) {
            out.push_back(std::move(change));
            continue;
        }
        auto all = change.before;
        all.update(change.after);
        for (const auto& entry : all.items()) {
            const auto& old_value = member(change.before, entry.key());
            const auto& new_value = member(change.after, entry.key());
            if (old_value == new_value) continue;
            const auto name = std::string{change.field}.append(".").append(entry.key());
            add_field_changes({name, true}, old_value, new_value, out);
        }
    }
}

json mounts_without_passwords(json mounts) {
    for (auto& mount : mounts) {
        if (!mount.contains("options")) continue;
        mount["options"] = job::hide_share_password(text_at(mount, "options"));
        mount.erase("digest");
    }
    return mounts;
}

// A node answers with a digest in place of a share's password.
bool have_same_password(const json& before, const json& after) {
    const auto password = job::share_password(text_at(after, "options"));
    return before.contains("digest") ? is_digest_of(text_at(before, "digest"), password)
                                     : job::share_password(text_at(before, "options")) == password;
}

void add_mount_changes(const ComparedField& field, const json& before, const json& after,
                       std::vector<FieldChange>& out) {
    const auto old_mounts = mounts_without_passwords(before);
    const auto new_mounts = mounts_without_passwords(after);
    if (old_mounts != new_mounts) return add_field_changes(field, old_mounts, new_mounts, out);
    if (std::equal(before.begin(), before.end(), after.begin(), have_same_password)) return;
    out.push_back(
        {.field = "mounts.password", .visibility = Visibility::Never, .replaces_containers = true});
}

// The JSON form of job::has_trigger().
bool describes_trigger(const json& object) {
    const auto& manual = member(object, "manual");
    return !member(object, "schedule").empty() || (manual.is_string() && manual != "allowed");
}

// The JSON form of job::is_batch().
bool describes_batch(const json& object) {
    return !member(object, "batch").empty() || describes_trigger(object);
}

// Marks the changes that replace containers according to job::changes_batch().
void mark_batch_changes(const json& before, const json& after, std::vector<FieldChange>& changes) {
    const bool is_batch = describes_batch(after);
    const bool converts = describes_batch(before) != is_batch;
    for (auto& change : changes) {
        const bool is_batch_field = change.field.starts_with("batch") ||
                                    change.field == "schedule" || change.field == "manual";
        if ((converts && is_batch_field) || (is_batch && change.field == "replicas")) {
            change.replaces_containers = true;
        }
    }
}

json files_without_contents(const json& object) {
    json out = member(object, "files");
    for (auto& file : out) {
        if (!file.is_object()) continue;
        for (const char* key : {"content", "content_base64", "size", "digest"}) {
            file.erase(key);
        }
    }
    return out;
}

// Marks the changes that reload containers according to placement::decide_reload().
void mark_reloads(const json& before, const json& after, std::vector<FieldChange>& changes) {
    const auto replaces_anyway = [](const FieldChange& change) {
        return change.replaces_containers && !change.field.starts_with("files.");
    };
    if (!member(after, "on_change").contains("signal") || !member(after, "hold").empty() ||
        std::ranges::any_of(changes, replaces_anyway) ||
        files_without_contents(before) != files_without_contents(after)) {
        return;
    }
    for (auto& change : changes) {
        change.reloads_containers = std::exchange(change.replaces_containers, false);
    }
}

void add_file_digest(const job::File& file, nlohmann::ordered_json& out) {
    out["size"] = file.size();
    out["digest"] = file.is_stored() ? hex_encode(file.stored.digest.bytes)
                                     : digest_of(to_text(file.content.view()));
}

json comparable_json(const job::Spec& spec) {
    return api::to_json(spec, add_file_digest);
}

bool shows_values(const FieldChange& change, bool requested) {
    return change.visibility == Visibility::Always ||
           (change.visibility == Visibility::OnRequest && requested);
}

const char* word_of_change(FieldChange::Kind kind) {
    if (kind == FieldChange::Kind::Added) return "added";
    return kind == FieldChange::Kind::Removed ? "removed" : "changed";
}

bool is_duration_change(const FieldChange& change) {
    return change.field.ends_with("_ms") && (change.before.is_number() || change.after.is_number());
}

std::string field_label(const FieldChange& change) {
    if (change.field == "ttl_ms") return "time to live";
    return is_duration_change(change) ? change.field.substr(0, change.field.rfind('_'))
                                      : change.field;
}

std::string milliseconds_text(std::uint64_t ms) {
    if (ms == 0) return "0s";
    if (ms % 3'600'000 == 0) return std::to_string(ms / 3'600'000) + "h";
    if (ms % 60'000 == 0) return std::to_string(ms / 60'000) + "m";
    return ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms";
}

// "0 2 * * * (Asia/Shanghai, concurrency: queue)". Default values are left out.
std::string schedule_text(const json& schedule) {
    const auto text_in = [&](const char* key) {
        const auto& value = member(schedule, key);
        return value.is_string() ? value.get<std::string>() : std::string{};
    };
    std::string settings = text_in("timezone") == "UTC" ? std::string{} : text_in("timezone");
    const auto add = [&](const char* text) {
        settings.append(settings.empty() ? "" : ", ").append(text);
    };
    if (text_in("concurrency") == "queue") add("concurrency: queue");
    if (text_in("concurrency") == "replace") add("concurrency: replace");
    if (text_in("missed_fires") == "skip") add("missed_fires: skip");
    return settings.empty() ? text_in("cron") : text_in("cron") + " (" + settings + ")";
}

constexpr std::size_t kDigitsShown = 12;

// "digest 8a769a460778, gid 0, mode 0444, size 4, uid 0"
std::string text_of_file(const json& file) {
    std::string out;
    for (const auto& entry : file.items()) {
        const json& value = entry.value();
        auto text = value.is_string() ? value.get<std::string>()
                                      : value.dump(-1, ' ', false, json::error_handler_t::replace);
        if (entry.key() == "digest") text.resize(std::min(text.size(), kDigitsShown));
        out.append(out.empty() ? "" : ", ").append(entry.key()).append(" ").append(text);
    }
    return out;
}

// "shop/db (healthy), shop/cache (started, optional)"
std::string text_of_dependencies(const json& dependencies) {
    std::string out;
    for (const auto& one : dependencies) {
        out.append(out.empty() ? "" : ", ").append(text_at(one, "job"));
        out.append(" (").append(one.contains("condition") ? text_at(one, "condition") : "started");
        out.append(member(one, "required") == false ? ", optional)" : ")");
    }
    return out.empty() ? "none" : out;
}

std::string text_of_value(const FieldChange& change, const json& value) {
    if (change.field == "after") return text_of_dependencies(value);
    if (change.field == "schedule") return schedules_text(value);
    if (change.field == "ttl_ms" && value == 0) return "none";
    if (is_duration_change(change) && value.is_number())
        return milliseconds_text(value.get<std::uint64_t>());
    if (value.is_object() && change.field.starts_with("files.")) return text_of_file(value);
    const bool has_text = value.is_string() && !value.get_ref<const std::string&>().empty();
    if (!has_text || change.visibility != Visibility::Always) {
        return value.dump(-1, ' ', false, json::error_handler_t::replace);
    }
    constexpr std::string_view kDigestMark = "@sha256:";
    auto text = value.get<std::string>();
    const bool is_image = change.field == "image" || change.field.ends_with(".image");
    const auto mark = is_image ? text.find(kDigestMark) : std::string::npos;
    if (mark == std::string::npos) return text;
    return text.substr(0, mark + kDigestMark.size() + kDigitsShown);
}

}  // namespace

std::vector<FieldChange> diff_jobs(const json& before, const json& after) {
    static const auto kCompared = compared_fields();
    static const json kDefaults = comparable_json(job::Spec{});
    std::vector<FieldChange> out;
    for (const auto& field : kCompared) {
        // A field without a default is missing when it is unset.
        if (!after.contains(field.name) && kDefaults.contains(field.name)) continue;
        const auto& stated = member(before, field.name);
        const auto& old_value = stated.is_null() ? member(kDefaults, field.name) : stated;
        const auto& new_value = member(after, field.name);
        auto* add_changes = field.name == "mounts" ? add_mount_changes : add_field_changes;
        if (field.name == "containers") add_changes = add_container_changes;
        if (old_value != new_value) add_changes(field, old_value, new_value, out);
    }
    mark_batch_changes(before, after, out);
    mark_reloads(before, after, out);
    if (describes_trigger(before) && describes_trigger(after)) {
        // The changes apply to the next run, and a run in progress keeps its containers.
        for (auto& change : out) {
            change.replaces_containers = false;
        }
    }
    return out;
}

std::vector<FieldChange> diff_specs(const job::Spec& before, const job::Spec& after) {
    return diff_jobs(comparable_json(before), comparable_json(after));
}

std::string schedules_text(const json& schedules) {
    std::string out;
    for (const auto& schedule : schedules) {
        out.append(out.empty() ? "" : "; ").append(schedule_text(schedule));
    }
    return out.empty() ? "none" : out;
}

std::string change_text(const FieldChange& change, bool show_values) {
    if (change.field == std::string{"labels."} + kStoppedLabel &&
        change.kind != FieldChange::Kind::Changed) {
        return change.kind == FieldChange::Kind::Added ? "the job is stopped"
                                                       : "the job is no longer stopped";
    }
    const auto head = field_label(change) + ": ";
    const std::string word = word_of_change(change.kind);
    if (!shows_values(change, show_values)) {
        return head + word + (change.visibility == Visibility::Never ? " (secret)" : "");
    }
    const auto before = text_of_value(change, change.before);
    const auto after = text_of_value(change, change.after);
    if (change.kind == FieldChange::Kind::Changed) return head + before + " -> " + after;
    return head + word + " " + (change.kind == FieldChange::Kind::Added ? after : before);
}

nlohmann::ordered_json change_json(const FieldChange& change, bool show_values) {
    auto out = nlohmann::ordered_json::object();
    out["field"] = change.field;
    out["change"] = word_of_change(change.kind);
    out["replaces_containers"] = change.replaces_containers;
    if (change.reloads_containers) out["reloads_containers"] = true;
    if (shows_values(change, show_values)) {
        out["before"] = nlohmann::ordered_json(change.before);
        out["after"] = nlohmann::ordered_json(change.after);
    }
    return out;
}

}  // namespace shoal::api
