#include "node/runtime/logs/folder_watch.h"

#include <array>
#include <cstring>
#include <sys/inotify.h>
#include <unistd.h>

namespace shoal::host::logs {

bool FolderWatch::watch(const placement::ContainerId& id, const std::string& folder) {
    if (!inotify_.open()) inotify_ = os::Descriptor{::inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
    forget(id);
    constexpr auto kEvents = IN_MODIFY | IN_CREATE | IN_MOVED_TO | IN_MOVE_SELF | IN_ONESHOT;
    const int watch = ::inotify_add_watch(inotify_.get(), folder.c_str(), kEvents);
    if (watch < 0 || !containers_.emplace(watch, id).second) return false;
    watches_[id] = watch;
    return true;
}

void FolderWatch::forget(const placement::ContainerId& id) {
    const auto known = watches_.extract(id);
    if (!known) return;
    ::inotify_rm_watch(inotify_.get(), known.mapped());
    containers_.erase(known.mapped());
}

void FolderWatch::take_changes(Containers& out) {
    std::array<char, 4096> buffer{};
    bool has_overflowed = false;
    while (inotify_.open()) {
        const auto size = ::read(inotify_.get(), buffer.data(), buffer.size());
        if (size <= 0) break;
        inotify_event event{};
        for (std::size_t at = 0; at < static_cast<std::size_t>(size);
             at += sizeof event + event.len) {
            std::memcpy(&event, &buffer.at(at), sizeof event);
            has_overflowed |= (event.mask & IN_Q_OVERFLOW) != 0;
            const auto known = containers_.find(event.wd);
            if (known != containers_.end()) out.insert(known->second);
        }
    }
    if (!has_overflowed) return;
    for (const auto& [id, watch] : watches_) {
        out.insert(id);
    }
}

}  // namespace shoal::host::logs
