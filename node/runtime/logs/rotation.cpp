// How a log stream is kept small: the part of LogStream that changes files.
//
// The order is: copy to ".part"; rename to "<begin>.copied"; truncate; rename to "<begin>"; delete
// the generation before. Whoever finds a ".copied" tells by its content whether the truncation was
// still to come.
#include "node/os/descriptor.h"
#include "node/os/write_all.h"
#include "node/runtime/logs/log_stream.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace shoal::host::logs {
namespace {

constexpr const char* kCopied = ".copied";
constexpr std::size_t kBlock = 64U << 10U;

std::string read_at(const os::Descriptor& file, std::uint64_t at) {
    std::string out(kBlock, '\0');
    const auto got = ::pread(file.get(), out.data(), out.size(), static_cast<off_t>(at));
    out.resize(got > 0 ? static_cast<std::size_t>(got) : 0);
    return out;
}

}  // namespace

void LogStream::note() {
    if (!current_.open()) return;
    finish_rotation();
    notice_truncation();
    import_marks();
    times_.add({written_ms_, end()});
}

void LogStream::tend(std::uint64_t generation_max, std::optional<std::uint64_t> unread) {
    note();
    if (current_size_ <= generation_max) return;
    if (unread) {
        rotate_keeping(*unread);
    } else {
        rotate(generation_max);
    }
    look();
    times_.add({written_ms_, end()});
    times_.forget_before(begin());
}

void LogStream::finish_rotation() {
    ::unlink((path_ + ".part").c_str());
    const auto pending = generations(kCopied);
    for (const auto& copy : pending) {
        if (still_has(copy)) {
            ::unlink(copy.path.c_str());  // Not truncated yet: as if nothing had happened.
        } else {
            (void)std::rename(copy.path.c_str(), name(copy.begin).c_str());
        }
    }
    auto all = generations("");
    for (std::size_t i = 0; i + 1 < all.size(); ++i) {
        ::unlink(all[i].path.c_str());
    }
    if (!pending.empty() || all.size() > 1) look();
}

// Is what the copy was made of still there?
bool LogStream::still_has(const Generation& copy) const {
    const os::Descriptor file{::open(copy.path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW)};
    if (!file.open() || copy.begin < current_begin_) return false;
    const auto theirs = read_at(file, 0);
    const auto ours = read_at(current_, copy.begin - current_begin_);
    return ours.size() >= theirs.size() && std::equal(theirs.begin(), theirs.end(), ours.begin());
}

// Another program has truncated the file. The missing bytes are counted, so that readers do not
// mistake new output for what they have read.
void LogStream::notice_truncation() {
    const auto last = times_.last();
    if (!last || last->end <= end()) return;
    if (!make_empty(name(last->end))) return;
    for (const auto& one : generations("")) {
        if (one.begin < last->end) ::unlink(one.path.c_str());
    }
    look();
}

// When a container changes from this stream to the other one, the log writer records the time and
// the size of this file in ".marks", as two 64-bit numbers. They put the streams in order.
void LogStream::import_marks() {
    const auto path = path_ + ".marks";
    const os::Descriptor file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)};
    if (!file.open()) return;
    ::unlink(path.c_str());
    look();
    std::array<std::uint64_t, 2> mark{};
    constexpr auto kSize = static_cast<ssize_t>(sizeof mark);
    while (::read(file.get(), mark.data(), sizeof mark) == kSize) {
        const auto [ms, size] = mark;
        // A larger size is from before a truncation.
        if (size <= current_size_)
            times_.add({static_cast<std::int64_t>(ms), current_begin_ + size});
    }
}

// Copies only what is unread, so the rotation succeeds on a full disk once the reader catches up.
void LogStream::rotate_keeping(std::uint64_t unread) {
    if (unread < current_begin_) return;  // The older generation is still needed.
    // One block is always copied, because still_has() compares it after a crash.
    const auto skipped = std::min(unread - current_begin_,
                                  current_size_ - std::min<std::uint64_t>(current_size_, kBlock));
    const auto part = path_ + ".part";
    if (copy_from(skipped, part)) replace_by(part, current_begin_ + skipped);
}

bool LogStream::make_empty(const std::string& path) const {
    return os::Descriptor{::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)}
        .open();
}

void LogStream::rotate(std::uint64_t generation_max) {
    // The program writes too fast: only the end of the file is copied.
    const bool far_over = current_size_ > 2 * generation_max;
    const auto skipped = far_over ? current_size_ - generation_max : 0;
    const auto from = current_begin_ + skipped;
    const auto part = path_ + ".part";
    if (copy_from(skipped, part)) return replace_by(part, from);
    // No room for two generations: the older one makes room for the copy.
    if (older_ && older_->size > 0 && make_empty(name(current_begin_))) {
        ::unlink(older_->path.c_str());
        if (copy_from(skipped, part)) return replace_by(part, from);
    }
    ::unlink(part.c_str());
    if (make_empty(part)) replace_by(part, end());
}

// Copies to the end of the file. The log writer is locked out for the last part only, and stays
// locked out until look() closes the file.
bool LogStream::copy_from(std::uint64_t from, const std::string& path) const {
    const os::Descriptor copy{
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600)};
    if (!copy.open()) return false;
    auto at = from;
    const auto copy_until = [&](std::uint64_t limit) {
        while (at < limit) {
            const auto block = read_at(current_, at);
            if (block.empty()) break;
            if (!os::write_all(copy.get(), block)) return false;
            at += block.size();
        }
        return true;
    };
    if (copy_until(current_size_)) {
        (void)::flock(current_.get(), LOCK_EX);
        // The limit is for a writer that takes no lock and is faster than the copy.
        const auto size = std::max<off_t>(::lseek(current_.get(), 0, SEEK_END), 0);
        if (copy_until(static_cast<std::uint64_t>(size) + current_size_)) return true;
    }
    ::unlink(path.c_str());
    return false;
}

void LogStream::replace_by(const std::string& path, std::uint64_t begin) {
    const auto copied = name(begin) + kCopied;
    if (std::rename(path.c_str(), copied.c_str()) != 0) return;
    const os::Descriptor file{::open(path_.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW)};
    if (!file.open() || ::ftruncate(file.get(), 0) != 0) {
        ::unlink(copied.c_str());
        return;
    }
    (void)std::rename(copied.c_str(), name(begin).c_str());
    for (const auto& one : generations("")) {
        if (one.begin < begin) ::unlink(one.path.c_str());
    }
}

}  // namespace shoal::host::logs
