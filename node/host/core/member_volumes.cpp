// The part of Member that looks after volumes.
#include "node/host/core/member.h"

#include <utility>

namespace shoal::host {

void Member::carry(const agent::DeleteVolume& effect) {
    volumes_.remove(effect.volume, [this, name = to_string(effect.volume)](Result<void> gone) {
        if (!gone) return warn("volume " + name, "volume " + name + ": " + gone.error().detail);
        tell("volume", name, "volume " + name + " is removed");
    });
}

void Member::hold_folder(const job::VolumeId& volume, const std::string& path,
                         std::function<void(Result<void>)> done) {
    volumes_.link(volume, path, [this, volume, path, done = std::move(done)](Result<void> linked) {
        if (linked) machine_->feed(agent::SetVolume{volume, path});
        done(std::move(linked));
    });
}

void Member::remove_volume(const job::VolumeId& volume, std::function<void(bool)> done) {
    machine_->feed(agent::SetVolume{.volume = volume});
    volumes_.is_there(volume, [done = std::move(done)](bool there) { done(!there); });
}

}  // namespace shoal::host
