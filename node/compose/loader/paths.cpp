#include "node/compose/loader/paths.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>

namespace shoal::compose {
namespace {

// Where a file names other files and folders. What stands in `volumes` is looked at apart.
constexpr auto kPaths = std::to_array<std::string_view>({
    "include.[]",
    "include.[].path",
    "include.[].path.[]",
    "include.[].project_directory",
    "include.[].env_file",
    "include.[].env_file.[]",
    "services.*.extends.file",
    "services.*.env_file",
    "services.*.env_file.[]",
    "services.*.env_file.[].path",
    "services.*.label_file",
    "services.*.label_file.[]",
    "services.*.build",
    "services.*.build.context",
    "services.*.build.additional_contexts.*",
    "services.*.develop.watch.[].path",
    "configs.*.file",
    "secrets.*.file",
});

// With a dot in front a path is not taken for the name of a volume.
std::string mounted_from(const std::string& folder, const std::string& path) {
    auto out = path_from(folder, path);
    return out.starts_with('/') || out.starts_with('.') || out.starts_with('~') ? out : "./" + out;
}

void lead_mount_from(Value& item, const std::string& folder) {
    if (item.is_scalar()) {
        const auto colon = item.text.find(':');
        if (!item.text.starts_with('.') || colon == std::string::npos) return;
        item.text = mounted_from(folder, item.text.substr(0, colon)) + item.text.substr(colon);
        return;
    }
    if (at(item, "type").text != "bind") return;
    for (auto& member : item.members) {
        if (member.key == "source") member.value.text = mounted_from(folder, member.value.text);
    }
}

void lead_all_from(Value& value, Path& path, const std::string& folder) {
    if (value.is_scalar() && !value.text.empty() &&
        std::any_of(kPaths.begin(), kPaths.end(),
                    [&](std::string_view pattern) { return matches(pattern, path); })) {
        value.text = path_from(folder, value.text);
    }
    const bool is_mounts = matches("services.*.volumes", path);
    path.emplace_back(kItem);
    for (auto& item : value.items) {
        if (is_mounts) {
            lead_mount_from(item, folder);
        } else {
            lead_all_from(item, path, folder);
        }
    }
    path.pop_back();
    for (auto& member : value.members) {
        path.push_back(member.key);
        lead_all_from(member.value, path, folder);
        path.pop_back();
    }
}

}  // namespace

std::string folder_of(const std::string& path) {
    return std::filesystem::path{path}.parent_path().string();
}

std::string path_from(const std::string& folder, const std::string& path) {
    const bool leads_elsewhere = path.starts_with('/') || path.starts_with('~') ||
                                 path.starts_with("git@") || path.find("://") != std::string::npos;
    if (folder.empty() || leads_elsewhere) return path;
    auto out = (std::filesystem::path{folder} / path).lexically_normal().string();
    if (out.size() > 1 && out.ends_with('/')) out.pop_back();
    return out;
}

bool is_in_home(const std::string& path) {
    return path == "~" || path.starts_with("~/");
}

std::string expand_home(const std::string& path, const std::string& home) {
    return is_in_home(path) && !home.empty() ? home + path.substr(1) : path;
}

void lead_from(Value& part, Path path, const std::string& folder) {
    if (!folder.empty() && folder != ".") lead_all_from(part, path, folder);
}

}  // namespace shoal::compose
