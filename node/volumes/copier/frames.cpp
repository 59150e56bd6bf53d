#include "node/volumes/copier/frames.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <poll.h>
#include <sys/socket.h>
#include <xxhash.h>

namespace shoal::host::copier {
namespace {

struct FrameHeader {
    std::uint64_t checksum;
    std::uint64_t number;
    std::uint32_t size;
    std::uint32_t tag;
};

static_assert(sizeof(FrameHeader) == 24 && std::endian::native == std::endian::little);

constexpr std::size_t kFlushSize = std::size_t{128} << 10U;

std::uint64_t checksum_of(ByteView frame, std::uint64_t previous) {
    return hash_of(frame.subspan(sizeof previous), previous).first;
}

}  // namespace

Hash hash_of(ByteView bytes, std::uint64_t seed) {
    const auto hash = XXH3_128bits_withSeed(bytes.data(), bytes.size(), seed);
    return {hash.low64, hash.high64};
}

void well_formed(bool ok, const char* what) {
    if (!ok) throw Failure{std::string{"malformed copy data: "} + what};
}

void Framing::append(const Frame& frame, Bytes& out) {
    well_formed(frame.payload.size() <= kMaxPayload, "a frame is too large");
    const FrameHeader header{0, frame.number, static_cast<std::uint32_t>(frame.payload.size()),
                             static_cast<std::uint32_t>(frame.tag)};
    const auto start = out.size();
    out.resize(start + sizeof header);
    std::memcpy(&out[start], &header, sizeof header);
    out.insert(out.end(), frame.payload.begin(), frame.payload.end());
    written_ = checksum_of(ByteView{out}.subspan(start), written_);
    std::memcpy(&out[start], &written_, sizeof written_);
}

Frame Framing::read(const std::function<void(std::span<std::uint8_t>)>& fill) {
    FrameHeader header{};
    frame_.resize(sizeof header);
    fill(frame_);
    std::memcpy(&header, frame_.data(), sizeof header);
    well_formed(header.size <= kMaxPayload && header.tag <= UINT8_MAX, "invalid frame header");
    frame_.resize(sizeof header + header.size);
    const auto payload = std::span{frame_}.subspan(sizeof header);
    fill(payload);
    read_ = checksum_of(frame_, read_);
    well_formed(read_ == header.checksum, "wrong checksum");
    return {static_cast<Tag>(header.tag), header.number, payload};
}

void FrameFile::put(const Frame& frame) {
    framing_.append(frame, output_);
    if (output_.size() >= kFlushSize) flush();
}

void FrameFile::flush() {
    write_at(file_, output_, written_);
    written_ += output_.size();
    output_.clear();
}

Frame FrameFile::next() {
    return framing_.read([&](std::span<std::uint8_t> buffer) {
        well_formed(read_at(file_, buffer, read_) == buffer.size(), "a file is truncated");
        read_ += buffer.size();
    });
}

Channel::Channel(int socket, std::uint32_t timeout_ms, std::string peer)
    : socket_(socket), timeout_(timeout_ms), peer_(std::move(peer)) {
    on_progress([this] {
        if (Steady::now() - last_keepalive_ < timeout_ / 12) return;
        last_keepalive_ = Steady::now();
        if (output_.empty()) framing_.append({Tag::Keepalive}, output_);
        send_some();
    });
}

Channel::~Channel() {
    on_progress({});
}

// Returns false if the stream has ended.
bool Channel::send_some() {
    const auto size = ::send(socket_, output_.data(), output_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
    if (size < 0) return errno == EAGAIN;
    output_.erase(output_.begin(), output_.begin() + size);
    return true;
}

// Also reads while it waits to send, because a busy peer sends keepalives. Returns like
// send_some().
bool Channel::wait(bool to_send) {
    input_.erase(input_.begin(), input_.begin() + static_cast<std::ptrdiff_t>(consumed_));
    consumed_ = 0;
    well_formed(input_.size() <= 4 * kMaxPayload, "both sides send at once");
    pollfd watched{socket_, static_cast<short>(to_send ? POLLIN | POLLOUT : POLLIN), 0};
    const auto deadline = Steady::now() + timeout_;
    for (mark_alive(); ::poll(&watched, 1, static_cast<int>(timeout_.count() / 12)) <= 0;
         mark_alive()) {
        broken_ = Steady::now() >= deadline;
        if (broken_) {
            throw Failure{peer_ + " made no progress for " +
                          std::to_string(timeout_.count() / 1000) + "s"};
        }
    }
    if (watched.revents == POLLOUT) return true;
    std::array<std::uint8_t, kFlushSize> buffer;
    const auto size = ::recv(socket_, buffer.data(), buffer.size(), MSG_DONTWAIT);
    if (size <= 0) return size < 0 && errno == EAGAIN;
    input_.insert(input_.end(), buffer.begin(), buffer.begin() + size);
    return true;
}

void Channel::fill(std::span<std::uint8_t> buffer) {
    while (input_.size() - consumed_ < buffer.size()) {
        broken_ = !wait(false);
        if (broken_) throw Failure{"the connection to " + peer_ + " was lost"};
    }
    std::copy_n(input_.data() + consumed_, buffer.size(), buffer.data());
    consumed_ += buffer.size();
}

void Channel::put(const Frame& frame) {
    framing_.append(frame, output_);
    if (output_.size() >= kFlushSize) flush();
}

void Channel::flush() {
    while (!output_.empty()) {
        if (send_some() && (output_.empty() || wait(true))) continue;
        for (;;) {
            (void)next();  // It throws the peer's reason, or else the end of the stream.
        }
    }
}

Frame Channel::next() {
    for (;;) {
        const auto frame = framing_.read([&](std::span<std::uint8_t> buffer) { fill(buffer); });
        if (frame.tag == Tag::Keepalive) continue;
        broken_ = frame.tag == Tag::Failed;
        if (broken_) throw Failure{peer_ + " failed: " + to_text(frame.payload)};
        progress();
        return frame;
    }
}

Result<void> Channel::converse(const std::function<void()>& work) {
    auto result = attempt(work);
    if (broken_) return result;
    if (!result) framing_.append({Tag::Failed, 0, to_bytes(result.error().detail)}, output_);
    (void)attempt([&] { flush(); });
    return result;
}

}  // namespace shoal::host::copier
