#include "node/volumes/copier/player.h"

#include "node/volumes/copier/attributes.h"

#include <algorithm>
#include <climits>
#include <fcntl.h>

namespace shoal::host::copier {
namespace {

// Beyond so many files, one sync of the file system is quicker than one for each.
constexpr std::size_t kMaxSingleSyncs = 64;

bool is_text(const std::string& text, std::size_t longest) {
    return !text.empty() && text.size() <= longest && text.find('\0') == std::string::npos;
}

bool is_file_name(const std::string& name) {
    return is_text(name, NAME_MAX) && name != "." && name != ".." &&
           name.find('/') == std::string::npos;
}

}  // namespace

void StepChecker::check_name(const std::string& name, bool removed) const {
    well_formed(is_file_name(name), "invalid file name");
    well_formed(!path_.empty() || volumes_.contains(name) != removed, "wrong volume");
}

Entry StepChecker::check_entry(const Frame& step) {
    auto entry = parse<Entry>(step.payload);
    const auto mode = entry.mode;
    well_formed(entry.nanoseconds < 1'000'000'000 && entry.size <= INT64_MAX,
                "invalid time or size");
    for (const auto& [key, value] : entry.xattrs) {
        well_formed(is_text(key, NAME_MAX) && is_copied_xattr(key), "invalid attribute");
    }
    if (step.tag == Tag::Leave) {
        well_formed(!path_.empty() && S_ISDIR(mode), "no directory to leave");
        path_.pop_back();
        return entry;
    }
    check_name(entry.name);
    const bool special = S_ISFIFO(mode) || S_ISSOCK(mode) || S_ISCHR(mode) ||
                         (S_ISLNK(mode) && is_text(entry.target, PATH_MAX - 1));
    well_formed(S_ISREG(mode) || (special && step.tag == Tag::Create && !path_.empty()),
                "invalid file type");
    if (S_ISREG(mode)) size_ = entry.size;
    return entry;
}

std::optional<Entry> StepChecker::check(const Frame& step) {
    if (step.tag == Tag::Data || step.tag == Tag::Hole) {
        well_formed(step.number < size_ && step.payload.size() <= size_ - step.number,
                    "data outside a file");
        return std::nullopt;
    }
    size_ = 0;
    switch (step.tag) {
        case Tag::Create:
        case Tag::Patch:
        case Tag::Leave:
            return check_entry(step);
        case Tag::Enter:
            check_name(to_text(step.payload));
            path_.push_back(to_text(step.payload));
            well_formed(path_.size() <= kMaxDepth, "directories are nested too deep");
            break;
        case Tag::Remove:
            check_name(to_text(step.payload), true);
            break;
        case Tag::Link: {
            const auto [name, target] = parse<HardLink>(step.payload);
            check_name(name);
            well_formed(!path_.empty() && target.size() > 1 && target[0] == path_[0] &&
                            std::all_of(target.begin(), target.end(), is_file_name),
                        "invalid hard link");
            break;
        }
        default:
            well_formed(step.tag == Tag::End && path_.empty(), "unexpected frame");
    }
    return std::nullopt;
}

Player::Player(int volumes) {
    directories_.push_back(reopen(volumes, O_RDONLY));
}

void Player::play(const Frame& step) {
    if (step.tag == Tag::Data) return write_at(file_.get(), step.payload, step.number);
    if (step.tag == Tag::Hole) return punch(step.number);
    close_file();
    switch (step.tag) {
        case Tag::Enter:
            return enter(to_text(step.payload));
        case Tag::Leave:
            set_attributes(here(), parse<Entry>(step.payload));
            sync_later(std::move(directories_.back()));
            return directories_.pop_back();
        case Tag::Create:
            return create(parse<Entry>(step.payload));
        case Tag::Patch:
            return open_file(parse<Entry>(step.payload));
        case Tag::Link:
            return link(parse<HardLink>(step.payload));
        case Tag::Remove:
            return remove_in(here(), to_text(step.payload));
        default:
            return;
    }
}

void Player::enter(const std::string& name) {
    if (const auto facts = stat_in(here(), name); !facts || !S_ISDIR(facts->st_mode)) {
        remove_in(here(), name);
        must(::mkdirat(here(), name.c_str(), 0700) == 0, "create", name);
    }
    const auto handle = find_in(here(), name);
    make_writable(handle.get());
    directories_.push_back(reopen(handle.get(), O_RDONLY | O_DIRECTORY));
}

void Player::create(const Entry& entry) {
    remove_in(here(), entry.name);
    const char* name = entry.name.c_str();
    const int result = S_ISLNK(entry.mode)
                           ? ::symlinkat(entry.target.c_str(), here(), name)
                           : ::mknodat(here(), name, (entry.mode & S_IFMT) | 0600U, 0);
    must(result == 0, "create", entry.name);
    if (S_ISREG(entry.mode)) return open_file(entry);
    set_attributes(find_in(here(), entry.name).get(), entry);
    sync_all_ = true;  // It cannot be opened for fsync.
}

void Player::open_file(Entry entry) {
    const auto handle = find_in(here(), entry.name);
    if (!handle.open() || !S_ISREG(stat_of(handle.get()).st_mode)) {
        throw Failure{"the file " + entry.name + " is missing from the copy"};
    }
    make_writable(handle.get());
    file_ = reopen(handle.get(), O_WRONLY);
    must(::ftruncate(file_.get(), static_cast<off_t>(entry.size)) == 0, "resize", entry.name);
    entry_ = std::move(entry);
}

void Player::close_file() {
    if (!file_.open()) return;
    set_attributes(file_.get(), entry_);
    sync_later(std::exchange(file_, {}));
}

void Player::punch(std::uint64_t offset) {
    constexpr int kPunch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
    if (::fallocate(file_.get(), kPunch, static_cast<off_t>(offset), kBlock) == 0) return;
    write_at(file_.get(), Bytes(std::min(kBlock, entry_.size - offset)), offset);
}

void Player::link(const HardLink& link) {
    auto directory = reopen(directories_.front().get(), O_PATH);
    for (const auto& name : std::span{link.target}.first(link.target.size() - 1)) {
        directory = find_in(directory.get(), name);
        must(directory.open(), "open", name);
    }
    remove_in(here(), link.name);
    must(::linkat(directory.get(), link.target.back().c_str(), here(), link.name.c_str(), 0) == 0,
         "create", link.name);
    sync_all_ = true;
}

void Player::sync_later(Descriptor file) {
    sync_all_ = sync_all_ || unsynced_.size() == kMaxSingleSyncs;
    if (!sync_all_) unsynced_.push_back(std::move(file));
}

void Player::sync() {
    if (sync_all_) return sync_with(::syncfs, here());
    for (const auto& file : unsynced_) {
        sync_with(::fsync, file.get());
    }
    sync_with(::fsync, here());
}

}  // namespace shoal::host::copier
