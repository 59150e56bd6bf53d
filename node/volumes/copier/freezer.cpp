#include "node/volumes/copier/freezer.h"

#include "node/volumes/copier/copier.h"

#include <algorithm>
#include <array>
#include <fcntl.h>
#include <mutex>

namespace shoal::host::copier {
namespace {

// The lock ensures that nothing is frozen after the last thaw.
std::mutex freezer_lock;
std::vector<std::string> frozen_cgroups;

bool is_version_1(const std::string& cgroup) {
    return ::access((cgroup + "/freezer.state").c_str(), F_OK) == 0;
}

// Whether the last call failed because the container has ended.
bool has_ended(const std::string& cgroup) {
    return errno == ENODEV || (errno == ENOENT && ::access(cgroup.c_str(), F_OK) != 0);
}

void set_frozen(const std::string& cgroup, bool frozen) {
    const bool old = is_version_1(cgroup);
    const auto path = cgroup + (old ? "/freezer.state" : "/cgroup.freeze");
    std::string_view word = frozen ? "1" : "0";
    if (old) word = frozen ? "FROZEN" : "THAWED";
    const Descriptor file{::open(path.c_str(), O_WRONLY | O_CLOEXEC)};
    must((file.open() && ::write(file.get(), word.data(), word.size()) > 0) || has_ended(cgroup),
         "write", path);
}

bool is_frozen(const std::string& cgroup) {
    const bool old = is_version_1(cgroup);
    const auto path = cgroup + (old ? "/freezer.state" : "/cgroup.events");
    const Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    std::array<char, 256> text{};
    if (!file.open() || ::read(file.get(), text.data(), text.size() - 1) < 0) {
        must(has_ended(cgroup), "read", path);
        return true;
    }
    return std::string_view{text.data()}.find(old ? "FROZEN" : "frozen 1") !=
           std::string_view::npos;
}

// The caller holds the lock.
Result<void> thaw_all() {
    Result<void> out;
    for (const auto& cgroup : std::exchange(frozen_cgroups, {})) {
        if (auto thawed = thaw(cgroup); !thawed) out = std::move(thawed);
    }
    return out;
}

}  // namespace

Result<void> thaw(const std::string& cgroup) {
    return attempt([&] { set_frozen(cgroup, false); });
}

void thaw_and_exit(int status) {
    freezer_lock.lock();
    (void)thaw_all();
    ::_exit(status);
}

Pause::Pause(std::vector<std::string> cgroups, std::chrono::milliseconds limit,
             std::function<void()> thawed)
    : cgroups_(std::move(cgroups)) {
    timer_ = std::async(std::launch::async,
                        [this, limit, ended = ended_.get_future(), thawed = std::move(thawed)] {
                            ended.wait_until(start_ + limit);
                            over_ = true;
                            const std::lock_guard lock{freezer_lock};
                            return thaw_all().transform(thawed);
                        });
}

Pause::~Pause() {
    if (timer_.valid()) (void)attempt([&] { end(); });
}

// In version 1, a process that calls execve() waits for its other threads to exit, which they
// cannot do once they are frozen. Only a thaw helps. The attempts get longer, so that a process in
// a slow system call is frozen eventually.
void Pause::freeze() {
    for (std::chrono::milliseconds limit{50}; !try_to_freeze(limit); limit *= 2) {
        {
            const std::lock_guard lock{freezer_lock};
            if (const auto thawed = thaw_all(); !thawed) throw Failure{thawed.error().detail};
        }
        std::this_thread::sleep_for(std::chrono::milliseconds{10});
    }
}

// Version 1 can miss a process that forks, so the request is repeated.
bool Pause::try_to_freeze(std::chrono::milliseconds limit) {
    for (const auto end = Steady::now() + limit; Steady::now() < end;
         std::this_thread::sleep_for(std::chrono::milliseconds{1})) {
        progress();
        const std::lock_guard lock{freezer_lock};
        if (over_) throw Failure{"the containers did not freeze within max_pause"};
        frozen_cgroups = cgroups_;
        for (const auto& cgroup : cgroups_) {
            set_frozen(cgroup, true);
        }
        if (holds()) return true;
    }
    return false;
}

bool Pause::holds() const {
    return std::all_of(cgroups_.begin(), cgroups_.end(), is_frozen) && !over_;
}

std::uint32_t Pause::end() {
    ended_.set_value();
    if (const auto thawed = timer_.get(); !thawed) throw Failure{thawed.error().detail};
    return static_cast<std::uint32_t>(
        std::chrono::ceil<std::chrono::milliseconds>(Steady::now() - start_).count());
}

}  // namespace shoal::host::copier
