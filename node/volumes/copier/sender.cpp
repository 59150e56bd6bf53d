#include "node/volumes/copier/sender.h"

#include "node/volumes/copier/freezer.h"
#include "node/volumes/copier/scanner.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/random.h>

namespace shoal::host::copier {
namespace {

constexpr std::size_t kMaxClones = 2000;

// Device numbers can change at a boot, and inode numbers are reused. A regular file has no
// identity, because editors replace it, and it is missing if its disk is.
Hash identity_of(int handle, const Root& root) {
    struct statx facts {};

    must(::statx(handle, "", AT_EMPTY_PATH, STATX_TYPE | STATX_INO | STATX_BTIME, &facts) == 0,
         "examine", root.path);
    if (S_ISREG(facts.stx_mode)) return {};
    if (!S_ISDIR(facts.stx_mode))
        throw Failure{root.path + " is neither a directory nor a regular file"};
    if ((facts.stx_mask & STATX_BTIME) == 0) return {facts.stx_ino, 0};
    return {facts.stx_ino, static_cast<std::uint64_t>(facts.stx_btime.tv_sec) * 1'000'000'000 +
                               facts.stx_btime.tv_nsec};
}

bool bypasses_spool(const SendOptions& options) {
    return options.may_bypass_spool &&
           !attempt([&] { require_space(options.spool_directory, options.max_spool); });
}

// Holds the steps of the frozen pass, so that the pause does not wait for the network.
class Spool {
public:
    Spool(const SendOptions& options, Sink sink)
        : options_(options),
          sink_(std::move(sink)),
          bypassed_(bypasses_spool(options)),
          file_(bypassed_ ? Descriptor{} : anonymous_file(options.spool_directory)),
          steps_(file_.get()) {
        if (!bypassed_) require_space(options_.spool_directory, kMaxPayload);
    }

    void put(const Frame& step) {
        if (bypassed_) return sink_(step);
        const auto before = steps_.size();
        steps_.put(step);
        ++count_;
        if (steps_.size() > options_.max_spool) {
            give_up("more than " + std::to_string(options_.max_spool >> 20U) +
                    " MiB changed during the round");
        }
        if (before / kMaxPayload != steps_.size() / kMaxPayload)
            require_space(options_.spool_directory, kMaxPayload);
    }

    bool clone(int file, Item& item, const Path& path) {
        if (item.size > largest_.first) largest_ = {item.size, show_path(path)};
        if (bypassed_ || item.size < kCloneSize || clones_.size() == kMaxClones) return false;
        if (!spare_.open()) spare_ = anonymous_file(options_.spool_directory);
        if (::ioctl(spare_.get(), FICLONE, file) != 0) {
            if (errno != EOPNOTSUPP && errno != EXDEV) spare_ = {};  // It may not be empty.
            return false;
        }
        clones_[count_] = {std::exchange(spare_, {}), &item};
        return true;
    }

    [[noreturn]] void give_up(const std::string& reason) const {
        throw Failure{reason + (largest_.first == 0
                                    ? ""
                                    : "; the largest file being written is " + largest_.second +
                                          " (" + std::to_string(largest_.first >> 20U) +
                                          " MiB), which XFS or btrfs could clone")};
    }

    void drain() {
        if (bypassed_) return;
        steps_.flush();
        for (std::uint64_t step = 1; step <= count_; ++step) {
            sink_(steps_.next());
            if (const auto found = clones_.extract(step)) {
                compare_blocks(found.mapped().first.get(), *found.mapped().second,
                               {PassKind::Final, sink_});
            }
        }
    }

private:
    const SendOptions& options_;
    Sink sink_;
    bool bypassed_;
    Descriptor file_;
    FrameFile steps_;
    std::uint64_t count_ = 0;
    std::map<std::uint64_t, std::pair<Descriptor, Item*>> clones_;  // by the step that they follow
    Descriptor spare_;
    std::pair<std::uint64_t, std::string> largest_;
};

class Sender {
public:
    Sender(const SendOptions& options, Channel& channel, const Parent& parent)
        : options_(options), channel_(channel), parent_(parent) {}

    Event run() {
        load_index();
        const bool current = greet();
        auto sent = direct_pass(PassKind::Running);
        std::uint32_t pause_ms = 0;
        if (sent != 0 || !current) {
            // Much can change during a long pass, and the rest has to fit into the spool.
            for (auto pass = 2U; pass < kMaxPasses && sent > options_.max_spool / 2; ++pass) {
                sent = direct_pass(PassKind::Running);
            }
            pause_ms = final_pass();
            must(::getrandom(&hello_.token, sizeof hello_.token, 0) > 0, "get a random number");
            unsaved_ = true;
        }
        // A move also works off a full disk, because the receiver can replace the index.
        const auto saved = attempt([&] {
            if (unsaved_) save_index();
        });
        if (!saved && !options_.may_bypass_spool) throw Failure{saved.error().detail};
        channel_.put(
            {Tag::Close, 0, wire::encode(Closing{hello_.token, shape_of(top_), pause_ms})});
        return {EventKind::Done, {}, pause_ms, answer(Tag::Applied)};
    }

private:
    // The receiver replaces a missing or damaged index.
    void load_index() {
        if (!stat_in(AT_FDCWD, options_.index_file)) return;
        const auto file = open_path(options_.index_file, O_RDONLY);
        const auto loaded = attempt([&] {
            FrameFile frames{file.get()};
            hello_ = parse_first<Hello>(frames.next(), Tag::Hello);
            top_ = read_index([&] { return frames.next(); });
        });
        if (!loaded) hello_.token = 0;
    }

    void save_index() const {
        replace_file(options_.index_file, [&](int file) {
            FrameFile frames{file};
            frames.put({Tag::Hello, kFormat, wire::encode(hello_)});
            write_index(top_, [&](const Frame& frame) { frames.put(frame); });
            frames.flush();
        });
    }

    OpenRoots open_roots() {
        OpenRoots out;
        const auto known = std::exchange(hello_.roots, {});
        for (const auto& root : options_.roots) {
            auto handle = open_path(root.path, O_PATH);
            const auto identity = hello_.roots[root.name] = identity_of(handle.get(), root);
            if (!root.excluded && known.contains(root.name) && known.at(root.name) != identity) {
                throw Failure{
                    root.path +
                    " is not the directory that was copied before; mount its disk, or remove " +
                    options_.index_file + " if it was replaced on purpose"};
            }
            out[root.name] = {std::move(handle), root.excluded};
        }
        return out;
    }

    std::uint64_t answer(Tag tag) {
        channel_.flush();
        const auto frame = channel_.next();
        well_formed(frame.tag == tag, "unexpected frame");
        return frame.number;
    }

    // Returns whether the saved index describes the copy.
    bool greet() {
        open_roots();
        channel_.put({Tag::Hello, kFormat, wire::encode(hello_)});
        if (answer(Tag::Current) != 0) return true;
        top_ = {};
        top_ = read_index([&] { return channel_.next(); });
        return false;
    }

    // Returns the bytes of its steps.
    std::uint64_t direct_pass(PassKind kind) {
        std::uint64_t sent = 0;
        const auto sink = [&](const Frame& step) {
            sent += step.payload.size();
            channel_.put(step);
        };
        if (scan(open_roots(), top_, {kind, sink})) unsaved_ = true;
        channel_.put({Tag::End});
        channel_.flush();
        return sent;
    }

    // Returns the length of the pause.
    std::uint32_t final_pass() {
        auto cgroups = parent_.cgroups();
        if (cgroups.empty()) {
            direct_pass(PassKind::Final);
            parent_.thawed();
            return 0;
        }
        Spool spool{options_, [&](const Frame& step) { channel_.put(step); }};
        Pause pause{std::move(cgroups), std::chrono::milliseconds{options_.max_pause_ms},
                    parent_.thawed};
        const auto check = [&] {
            if (!pause.over()) return;
            spool.give_up("the pause exceeded max_pause (" + std::to_string(options_.max_pause_ms) +
                          "ms)");
        };
        pause.freeze();
        scan(open_roots(), top_,
             {PassKind::Final, std::bind_front(&Spool::put, &spool), check,
              std::bind_front(&Spool::clone, &spool)});
        if (!pause.holds()) {
            check();
            throw Failure{"something else thawed the containers during the pause"};
        }
        const auto pause_ms = pause.end();
        spool.drain();
        channel_.put({Tag::End});
        return pause_ms;
    }

    const SendOptions& options_;
    Channel& channel_;
    const Parent& parent_;
    Hello hello_;
    Item top_;
    bool unsaved_ = false;
};

}  // namespace

Event send_round(const SendOptions& options, int socket, const Parent& parent) {
    Event out;
    Channel channel{socket, options.timeout_ms, "the receiver"};
    const auto result = channel.converse([&] { out = Sender{options, channel, parent}.run(); });
    if (!result) out.error = result.error().detail;
    return out;
}

}  // namespace shoal::host::copier
