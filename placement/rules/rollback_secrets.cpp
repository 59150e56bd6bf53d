#include "placement/rules/rollback_secrets.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// The version in force comes first. The secrets of a failed release come later, because they may be
// what made it fail.
std::vector<job::Spec> versions_with_secrets(const View& view, const std::string& name) {
    const job::Spec& stored = *view.stored(name);
    std::vector<job::Spec> out;
    if (view.release(name).phase == ReleasePhase::Failed)
        out.push_back(*view.release(name).fallback);
    if (const job::Spec* current = view.spec(name)) out.push_back(*current);
    out.push_back(stored);
    if (stored.before) out.push_back(job::with_template(stored, *stored.before));
    if (auto previous = job::previous_version(stored)) out.push_back(std::move(*previous));
    return out;
}

bool have_other_secrets(const JobHistory& history, std::uint64_t a, std::uint64_t b) {
    return std::ranges::any_of(history, [&](const ReleaseRecord& version) {
        const job::ReleaseInfo& release = version.spec.release;
        return release.changes_secrets && std::min(a, b) < release.number &&
               release.number <= std::max(a, b);
    });
}

const job::File* find_secret_file(const std::vector<job::Spec>& versions,
                                  const job::File& recorded) {
    for (const job::Spec& version : versions) {
        for (const job::File& file : version.container.files) {
            if (file.secret && file.target == recorded.target &&
                file.container == recorded.container)
                return &file;
        }
    }
    return nullptr;
}

}  // namespace

Result<void> fill_secrets(const View& view, const JobHistory& history, const ReleaseRecord& wanted,
                          bool as_released, job::Spec& restored) {
    const std::uint64_t number = wanted.spec.release.number;
    auto versions = versions_with_secrets(view, restored.name);
    std::erase_if(versions, [&](const job::Spec& version) {
        return as_released && have_other_secrets(history, number, version.release.number);
    });
    for (job::File& file : restored.container.files) {
        if (!file.secret) continue;
        const job::File* secret = find_secret_file(versions, file);
        if (secret == nullptr) {
            return fail(Errc::Conflict, "release " + std::to_string(number) + " of " +
                                            restored.name + " needs the secret " + file.target +
                                            ", and the history keeps no secrets");
        }
        file.content = secret->content;
        file.stored = secret->stored;
    }
    return {};
}

}  // namespace shoal::placement
