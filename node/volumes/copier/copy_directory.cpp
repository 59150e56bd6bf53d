#include "node/volumes/copier/copy_directory.h"

#include "node/volumes/copier/copier.h"
#include "node/volumes/copier/player.h"

#include <fcntl.h>
#include <filesystem>
#include <sys/file.h>

namespace shoal::host::copier {
namespace {

Descriptor lock_directory(const std::string& path) {
    auto out = open_path(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    while (::flock(out.get(), LOCK_EX) != 0) {
        must(errno == EINTR, "lock", path);
    }
    return out;
}

void create_durably(const std::filesystem::path& path) {
    if (std::filesystem::exists(path)) return;
    create_durably(path.parent_path());
    must(::mkdir(path.c_str(), 0700) == 0 || errno == EEXIST, "create", path.native());
    sync_with(::fsync, open_path(path.parent_path(), O_RDONLY).get());
}

void write_round_file(const std::string& directory, std::uint64_t round) {
    replace_file(directory + "/round", [&](int file) {
        FrameFile frames{file};
        frames.put({Tag::Applied, round});
        frames.flush();
    });
}

}  // namespace

void CopyDirectory::create(const std::string& path) {
    create_durably(std::filesystem::absolute(path) / "volumes");
}

CopyDirectory::CopyDirectory(std::string path)
    : path_(std::move(path)),
      directory_(lock_directory(path_)),
      volumes_(open_path(path_ + "/volumes", O_RDONLY | O_DIRECTORY | O_NOFOLLOW)) {
    // Other users must not reach the setuid programs of a container.
    must(::fchmod(directory_.get(), 0700) == 0, "set the mode of", path_);
    if (!stat_in(directory_.get(), "state")) return;
    const auto file = open_path(path_ + "/state", O_RDONLY);
    try {
        state_ = parse_first<CopyState>(FrameFile{file.get()}.next(), Tag::State);
        // No fingerprint covers the time since an interruption, so the next round hashes the copy.
        if (state_->passes != 0) state_->token = 0;
    } catch (const Failure& failure) {
        if (failure.number != 0) throw;  // Otherwise it is malformed, and the copy incomplete.
    }
}

void CopyDirectory::save(const CopyState& state) {
    replace_file(path_ + "/state", [&](int file) {
        FrameFile frames{file};
        frames.put({Tag::State, kFormat, wire::encode(state)});
        frames.flush();
    });
    state_ = state;
}

void CopyDirectory::mark_incomplete() {
    remove_in(directory_.get(), "state");
    sync_with(::fsync, directory_.get());
    state_.reset();
    discard_stage();
}

Survey CopyDirectory::mark_complete(std::uint64_t token, std::optional<std::uint64_t> shape) {
    const auto found = survey(volumes());
    if (shape && found.shape != *shape) {
        throw Failure{"the files in " + path_ + " differ from those that were sent"};
    }
    save({token, found.fingerprint});
    remove_in(directory_.get(), "accept");
    discard_stage();
    return found;
}

void CopyDirectory::save_round(std::uint64_t round) const {
    if (round != 0) write_round_file(path_, round);
}

// Each round creates the state or the stage. The verdict is stored, because verifying can change
// the directory's time too.
void CopyDirectory::require_round_since(std::int64_t wall_ms) const {
    constexpr std::int64_t kCoarsestTimeSeconds = 2;
    if (stat_in(directory_.get(), "round")) return;
    if (stat_of(directory_.get()).st_mtim.tv_sec < wall_ms / 1000 - kCoarsestTimeSeconds)
        write_round_file(path_, 0);
}

bool CopyDirectory::is_older_than(std::uint64_t round) const {
    if (!stat_in(directory_.get(), "round")) return false;
    const auto file = open_path(path_ + "/round", O_RDONLY);
    std::uint64_t stored = 0;  // A damaged file proves no round.
    (void)attempt([&] { stored = FrameFile{file.get()}.next().number; });
    return stored < round;
}

Descriptor CopyDirectory::create_stage() const {
    must(::mkdirat(directory_.get(), "stage", 0700) == 0, "create the stage in", path_);
    return open_path(path_ + "/stage", O_RDONLY);
}

std::string CopyDirectory::pass_file(std::uint32_t pass) const {
    return path_ + "/stage/" + std::to_string(pass);
}

void CopyDirectory::discard_stage() const {
    remove_in(directory_.get(), "stage");
}

Survey CopyDirectory::finish_round() {
    if (!state_ || state_->passes == 0) {
        discard_stage();
        return survey(volumes());
    }
    // A pass must not be repeated once the next has begun, because a path may have changed its
    // kind.
    for (auto state = *state_;; save(state)) {
        const auto file = open_path(pass_file(state.applied), O_RDONLY);
        FrameFile steps{file.get()};
        Player player{volumes()};
        for (Frame step; step.tag != Tag::End;) {
            step = steps.next();
            player.play(step);
        }
        player.sync();
        if (++state.applied == state.passes) return mark_complete(state.token, state.shape);
    }
}

Result<void> remove_copy(const std::string& directory) {
    return attempt([&] {
        if (!stat_in(AT_FDCWD, directory)) return;
        const auto locked = lock_directory(directory);
        const auto parent = open_path(directory + "/..", O_RDONLY);
        remove_in(locked.get(), "state");
        for (const auto& name : sorted_names(locked.get())) {
            remove_in(locked.get(), name);
        }
        must(::rmdir(directory.c_str()) == 0 && ::fsync(parent.get()) == 0, "remove", directory);
    });
}

}  // namespace shoal::host::copier
