#include "node/volumes/keeper.h"

#include "node/volumes/host_paths.h"

#include <algorithm>
#include <utility>

namespace shoal::host::volumes {
namespace {

using job::VolumeId;
using std::chrono::steady_clock;

constexpr std::chrono::seconds kSizesWait{1};
constexpr int kRest = 10;  // times as long as a look took

}  // namespace

Keeper::Keeper(asio::io_context& loop, std::string root, std::shared_ptr<Disks> disks)
    : root_(std::move(root)),
      disks_(std::move(disks)),
      alarm_(loop),
      alive_(std::make_shared<Keeper*>(this)) {}

void Keeper::remove(const VolumeId& id, std::function<void(Result<void>)> done) {
    const auto work = [root = root_, id] { return volumes::remove(root, id); };
    disks_->run({place_of(id), "removing a volume"}, work,
                [this, weak = std::weak_ptr{alive_}, done = std::move(done)](Result<void> gone) {
                    if (weak.expired()) return;
                    empty();
                    done(std::move(gone));
                });
}

void Keeper::link(const VolumeId& id, const std::string& path,
                  std::function<void(Result<void>)> done) {
    const auto work = [root = root_, id, path] { return volumes::link(root, id, path); };
    disks_->run({place_of(id), "looking for " + path}, work,
                [weak = std::weak_ptr{alive_}, done = std::move(done)](Result<void> linked) {
                    if (!weak.expired()) done(std::move(linked));
                });
}

void Keeper::check_allowed(const std::string& path, const std::vector<std::string>& allowed,
                           std::function<void(Result<void>)> done) {
    if (!needs_confinement(path, allowed)) return done({});
    const auto work = [path, allowed] {
        return resolve_allowed(path, allowed).transform([](const std::string&) {});
    };
    disks_->run({path, "resolving a path"}, work,
                [weak = std::weak_ptr{alive_}, done = std::move(done)](Result<void> checked) {
                    if (!weak.expired()) done(std::move(checked));
                });
}

void Keeper::is_there(const VolumeId& id, std::function<void(bool)> done) {
    const auto work = [root = root_, id]() -> Result<bool> { return volumes::is_there(root, id); };
    disks_->run(
        {place_of(id), "looking for a volume"}, work,
        [done = std::move(done)](const Result<bool>& there) { done(there.value_or(true)); });
}

void Keeper::empty() {
    const auto work = [root = root_]() -> Result<void> {
        volumes::empty(root);
        return {};
    };
    disks_->run({root_ + " (removed)", "emptying removed volumes"}, work, [](const auto&) {});
}

void Keeper::measure(std::vector<VolumeId> ids, std::function<void(const Sizes&)> done) {
    const bool all_known = std::all_of(ids.begin(), ids.end(),
                                       [&](const VolumeId& id) { return known_.contains(id); });
    if (all_known && steady_clock::now() < good_until_) return done(known_);
    if (asking_.empty()) alarm_.set_in(kSizesWait, [this] { answer(); });
    asking_.push_back(std::move(done));
    if (!std::exchange(looking_, true)) look(std::move(ids));
}

void Keeper::look(std::vector<VolumeId> ids) {
    const auto work = [root = root_, ids = std::move(ids)]() -> Result<Sizes> {
        Sizes out;
        for (const auto& id : ids) {
            out[id] = size_of(root, id);
        }
        return out;
    };
    disks_->run({place_of_sizes(root_), "measuring volumes"}, work,
                [this, weak = std::weak_ptr{alive_}, began = steady_clock::now()](auto sizes) {
                    if (weak.expired()) return;
                    looking_ = false;
                    if (sizes) known_ = std::move(*sizes);
                    const auto now = steady_clock::now();
                    good_until_ = now + kRest * (now - began);
                    answer();
                });
}

void Keeper::answer() {
    alarm_.call_off();
    for (const auto& done : std::exchange(asking_, {})) {
        done(known_);
    }
}

}  // namespace shoal::host::volumes
