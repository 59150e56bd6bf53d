#include "node/volumes/copier/scanner.h"

#include "node/volumes/copier/attributes.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <fcntl.h>
#include <linux/magic.h>
#include <memory>
#include <sys/vfs.h>

namespace shoal::host::copier {
namespace {

// Whether any further change will give the file another ctime.
bool is_old(const Stat& facts) {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    return std::pair{facts.st_ctim.tv_sec, facts.st_ctim.tv_nsec} <
           std::pair{now.tv_sec - 2, now.tv_nsec};
}

// Such a file system never protects a mapped page again, so later stores change no time.
bool is_in_memory(int handle) {
    struct statfs disk {};

    must(::fstatfs(handle, &disk) == 0, "examine the file system");
    return disk.f_type == TMPFS_MAGIC || disk.f_type == RAMFS_MAGIC ||
           disk.f_type == HUGETLBFS_MAGIC;
}

// The character device 0:0 is a whiteout of overlayfs, and so it is data.
bool is_device(const Stat& facts) {
    return S_ISBLK(facts.st_mode) || (S_ISCHR(facts.st_mode) && facts.st_rdev != 0);
}

// The offset of the first block from `offset` on that is not a hole.
std::uint64_t next_data(int file, std::uint64_t offset) {
    const auto found = ::lseek(file, static_cast<off_t>(offset), SEEK_DATA);
    if (found < 0) return errno == ENXIO ? UINT64_MAX : offset;
    return std::max(offset, static_cast<std::uint64_t>(found) / kBlock * kBlock);
}

// Some AMD processors copy several times more slowly to an address just after the start of a page,
// which is where malloc puts a large block.
struct alignas(4096) ReadBuffer {
    std::array<std::uint8_t, 8 * kBlock> bytes;
};

class Scanner {
public:
    explicit Scanner(const Pass& pass) : pass_(pass) {}

    bool run(const OpenRoots& roots, Item& top) {
        prune(top, [&](const std::string& name) { return roots.contains(name); });
        try {
            for (const auto& [name, root] : roots) {
                visit_root(name, root, top.children[name]);
            }
        } catch (const Failure& failure) {
            if (failure.number == 0) throw;
            throw Failure{show_path(path_) + ": " + failure.what(), failure.number};
        }
        return changed_;
    }

private:
    // Paths share their beginnings, so that many links in a deep directory take little memory.
    struct Place {
        std::shared_ptr<const Place> parent;
        std::string name;
    };

    // The first name of a file with several.
    struct Original {
        Place place;
        Item* item;
        bool created;
        nlink_t unseen;
    };

    // Enters directories only when there is a step for them.
    void emit(const Frame& frame) {
        for (; entered_ < depth_; ++entered_) {
            pass_.sink({Tag::Enter, 0, to_bytes(path_[entered_])});
        }
        pass_.sink(frame);
        changed_ = true;
    }

    void prune(Item& parent, const std::function<bool(const std::string&)>& exists) {
        std::erase_if(parent.children, [&](const auto& child) {
            if (exists(child.first)) return false;
            emit({Tag::Remove, 0, to_bytes(child.first)});
            return true;
        });
    }

    void visit_root(const std::string& name, const OpenRoot& root, Item& item) {
        path_ = {name};
        excluded_ = root.excluded;
        settles_ = pass_.kind == PassKind::Running && !is_in_memory(root.handle.get());
        auto facts = stat_of(root.handle.get());
        if (excluded_) facts.st_size = 0;
        visit(root.handle.get(), facts, item);
        for (const auto& [inode, original] : std::exchange(originals_, {})) {
            // A patch would also change the names that the file has outside this volume.
            if (pass_.kind == PassKind::OfCopy && original.unseen != 0) *original.item = {};
        }
    }

    // A file that has its stamp needs no handle.
    void visit(int handle, const Stat& facts, Item& item) {
        if (S_ISDIR(facts.st_mode)) return visit_directory(handle, facts, item);
        const std::pair inode{facts.st_dev, facts.st_ino};
        const auto original = facts.st_nlink > 1 ? originals_.find(inode) : originals_.end();
        if (original != originals_.end()) return visit_link(original->second, item);
        const bool created = item.stamp != stamp_of(facts) && visit_file(handle, facts, item);
        if (facts.st_nlink > 1) {
            originals_.emplace(
                inode, Original{{place_, path_.back()}, &item, created, facts.st_nlink - 1});
        }
    }

    void visit_child(int directory, const std::string& name, Item& parent) {
        pass_.check();
        const auto [at, added] = parent.children.try_emplace(name);
        auto facts = stat_in(directory, name);
        Descriptor handle;
        if (facts && at->second.stamp != stamp_of(*facts)) {
            handle = find_in(directory, name);
            facts = handle.open() ? std::optional{stat_of(handle.get())} : std::nullopt;
        }
        if (facts && (!is_device(*facts) || pass_.kind == PassKind::OfCopy)) {
            return visit(handle.get(), *facts, at->second);
        }
        if (!added) emit({Tag::Remove, 0, to_bytes(name)});
        parent.children.erase(at);
    }

    void visit_directory(int handle, const Stat& facts, Item& item) {
        if (++depth_ > kMaxDepth)
            throw Failure{"directories are nested more than 1000 deep", ELOOP};
        if (item.type != S_IFDIR) item = {S_IFDIR};
        place_ = std::make_shared<const Place>(Place{place_, path_.back()});
        const auto names = excluded_ ? Path{} : sorted_names(handle);
        prune(item, [&](const std::string& name) {
            return std::binary_search(names.begin(), names.end(), name);
        });
        for (const auto& name : names) {
            path_.push_back(name);
            visit_child(handle, name, item);
            path_.pop_back();
        }
        const auto entry = read_entry(handle, path_.back(), facts);
        if (update_digest(entry, item) || entered_ == depth_) {
            emit({Tag::Leave, 0, wire::encode(entry)});
            --entered_;
        }
        place_ = place_->parent;
        --depth_;
    }

    // Returns whether it has changed. Writes to an excluded volume must not cause a pause.
    bool update_digest(Entry entry, Item& item) const {
        if (excluded_) entry.seconds = entry.nanoseconds = 0;
        const auto digest = hash_of(wire::encode(entry));
        return std::exchange(item.digest, digest) != digest;
    }

    void visit_link(Original& original, Item& item) {
        --original.unseen;
        HardLink link{path_.back()};
        for (const auto* place = &original.place; place != nullptr; place = place->parent.get()) {
            link.target.push_back(place->name);
        }
        std::reverse(link.target.begin(), link.target.end());
        const auto payload = wire::encode(link);
        const auto digest = hash_of(payload);
        if (original.created || item.digest != digest) emit({Tag::Link, 0, payload});
        item = {original.item->type, true, original.item->size, digest};
    }

    // Returns whether the copy gets a new inode.
    bool visit_file(int handle, const Stat& facts, Item& item) {
        const auto type = facts.st_mode & S_IFMT;
        const bool known = item.type == type && !item.linked;
        if (!known) item = {type};
        const auto entry = read_entry(handle, path_.back(), facts);
        item.size = entry.size;
        item.stamp = settles_ && is_old(facts) ? stamp_of(facts) : 0;
        changed_ = changed_ || item.stamp != 0;
        const auto tag = known && type == S_IFREG ? Tag::Patch : Tag::Create;
        bool announced = false;
        const auto announce = [&] {
            if (!std::exchange(announced, true)) emit({tag, 0, wire::encode(entry)});
        };
        if (update_digest(entry, item)) announce();
        if (type == S_IFREG) read_content(reopen(handle, O_RDONLY).get(), item, announce);
        return announced && tag == Tag::Create;
    }

    void read_content(int file, Item& item, const std::function<void()>& announce) {
        if (pass_.defer) {
            if (item.size >= kCloneSize) announce();
            if (pass_.defer(file, item, path_)) return;
        }
        // After a flush, the next store to a mapped page changes the ctime, and a clone is quick.
        if (settles_ && item.size >= kCloneSize) {
            sync_with(flush_source, file);
        } else if (item.stamp != 0) {
            must(flush_source(file) == 0, "write to disk");
        }
        const auto sink = [&](const Frame& frame) {
            announce();
            pass_.sink(frame);
        };
        compare_blocks(file, item, {pass_.kind, sink, pass_.check});
    }

    // A read-only file system has nothing to flush.
    static int flush_source(int file) {
        return ::fdatasync(file) == 0 || errno == EROFS || errno == EINVAL ? 0 : -1;
    }

    const Pass& pass_;
    Path path_;                           // of the file that is visited
    std::shared_ptr<const Place> place_;  // the directory that is listed
    std::size_t depth_ = 0;               // of that directory
    std::size_t entered_ = 0;             // the depth that the steps have reached
    std::map<std::pair<dev_t, ino_t>, Original> originals_;
    bool excluded_ = false;
    bool settles_ = false;
    bool changed_ = false;
};

}  // namespace

bool scan(const OpenRoots& roots, Item& top, const Pass& pass) {
    return Scanner{pass}.run(roots, top);
}

void compare_blocks(int file, Item& item, const Pass& pass) {
    static constexpr std::array<std::uint8_t, kBlock> kZeros{};
    thread_local auto storage = std::make_unique<ReadBuffer>();
    auto& buffer = storage->bytes;
    const auto before = std::exchange(item.blocks, {});
    item.blocks.reserve(before.size());
    auto old = before.begin();
    const auto punch_until = [&](std::uint64_t offset) {
        for (; old != before.end() && old->first < offset; ++old) {
            pass.sink({Tag::Hole, old->first});
        }
    };
    const auto compare = [&](std::uint64_t offset, ByteView block) {
        if (std::memcmp(block.data(), kZeros.data(), block.size()) == 0) return;
        punch_until(offset);
        const auto& now = item.blocks.emplace_back(offset, hash_of(block));
        const bool same = old != before.end() && old->first == offset && *old++ == now;
        if (!same) pass.sink({Tag::Data, offset, block});
    };
    for (auto at = next_data(file, 0); at < item.size; at = next_data(file, at + buffer.size())) {
        pass.check();
        const auto piece = std::span{buffer}.first(std::min(buffer.size(), item.size - at));
        const auto missing = piece.subspan(read_at(file, piece, at));  // The file may have shrunk.
        std::fill(missing.begin(), missing.end(), 0);
        for (std::size_t i = 0; i < piece.size(); i += kBlock) {
            compare(at + i, piece.subspan(i, std::min(kBlock, piece.size() - i)));
        }
    }
    punch_until(item.size);
}

}  // namespace shoal::host::copier
