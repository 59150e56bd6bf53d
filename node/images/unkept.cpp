#include "node/images/unkept.h"

#include "node/job/hooks.h"
#include "node/job/image_volumes.h"
#include "node/job/words.h"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace shoal::host::images {
namespace {

// The path with exactly one '/' at its end, so that two spellings of a folder are equal.
std::string as_folder(const std::string& path) {
    return (std::filesystem::path{path} / "").lexically_normal().string();
}

}  // namespace

std::vector<std::string> unkept(std::vector<std::string> folders, const job::Template& container) {
    std::vector<std::string> mounted;
    for (const auto& mount : container.mounts) {
        if (mount.container.empty()) mounted.push_back(as_folder(mount.target));
    }
    for (const auto& text : container.process.tmpfs) {
        const auto memory = job::parse_memory_folder(text);
        if (memory) mounted.push_back(as_folder(memory->path));
    }
    std::erase_if(folders, [&](const std::string& path) {
        return std::any_of(
            mounted.begin(), mounted.end(),
            [folder = as_folder(path)](const auto& above) { return folder.starts_with(above); });
    });
    return folders;
}

std::vector<std::string> folders_to_keep(const std::optional<ImageRecord>& image,
                                         const job::Spec* before, const job::Template& container) {
    if (image) return unkept(image->volumes, container);
    std::vector<std::string> had;
    if (before == nullptr) return had;
    for (const auto& mount : before->container.mounts) {
        if (mount.implied) had.push_back(mount.target);
    }
    return unkept(std::move(had), container);
}

void choose_implied_kinds(job::Spec& spec, const job::Spec* before) {
    job::Template& container = spec.container;
    const auto label = container.labels.find(job::kImageVolumesLabel);
    const bool wants_scratch = job::is_hook(spec) || (label != container.labels.end() &&
                                                      label->second == job::kScratchImageVolumes);
    const bool is_new_hook = before != nullptr && job::is_hook(spec) && before->hooks != spec.hooks;
    for (auto& mount : container.mounts) {
        if (!mount.implied) continue;
        mount.kind = job::MountKind::Volume;
        const bool is_stored =
            before != nullptr && std::ranges::count(before->container.mounts, mount) != 0;
        if (wants_scratch && (!is_stored || is_new_hook)) mount.kind = job::MountKind::Scratch;
    }
}

}  // namespace shoal::host::images
