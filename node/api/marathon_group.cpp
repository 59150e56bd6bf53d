#include "node/api/marathon_group.h"

#include "node/api/marathon_fields.h"
#include "node/base/ascii.h"

namespace shoal::api::marathon {
namespace {

constexpr std::size_t kGroupPathMax = 256;

std::string absolute_id(const std::string& parent, const std::string& id) {
    return id.starts_with('/') ? id : std::string{trim(parent, "/")} + "/" + id;
}

struct GroupReader {
    App& notes;
    std::vector<ListedApp> apps{};

    void read_list(const nlohmann::json& list, const std::string& path, const std::string& parent) {
        for (std::size_t i = 0; i < list.size(); ++i) {
            const auto own = path + "[" + std::to_string(i) + "]";
            Fields app{list[i], notes, own};
            if (const auto id = app.text("id"); id.empty()) {
                app.refuse("id", "missing; add it, or for Swan, apply each app by itself");
            } else {
                apps.push_back({own + ".", list[i]});
                apps.back().definition["id"] = absolute_id(parent, id);
            }
        }
    }

    void read_group(const nlohmann::json& from, const std::string& path,
                    const std::string& parent) {
        Fields group{from, notes, std::string{trim(path, ".")}};
        if (path.size() > kGroupPathMax) return group.refuse("id", "it is nested too deeply");
        const auto id = absolute_id(parent, group.text("id"));
        read_list(group.list("apps"), path + "apps", id);
        const auto& groups = group.list("groups");
        for (std::size_t i = 0; i < groups.size(); ++i) {
            read_group(groups[i], path + "groups[" + std::to_string(i) + "].", id);
        }
        group.refuse_set({"pods"}, "pods are not supported; use 'containers' in a shoal job file");
        group.ignore({"dependencies"}, "use 'after' in a shoal job file");
        group.skip({"version"});
        group.finish();
    }
};

}  // namespace

std::vector<ListedApp> apps_of(const nlohmann::json& group_or_list, App& notes) {
    GroupReader reader{notes};
    if (group_or_list.is_array()) reader.read_list(group_or_list, "", "");
    if (group_or_list.is_object()) reader.read_group(group_or_list, "", "");
    if (reader.apps.empty() && notes.refusals.empty()) notes.refusals.emplace_back("apps: missing");
    return std::move(reader.apps);
}

}  // namespace shoal::api::marathon
