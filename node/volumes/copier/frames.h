// Checksummed frames: the format of the stream and of all files of the copier (README.md).
#pragma once

#include "node/base/bytes.h"
#include "node/volumes/copier/system.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

namespace shoal::host::copier {

inline constexpr std::uint64_t kFormat = 1;
inline constexpr std::size_t kMaxPayload = std::size_t{1} << 20U;

enum class Tag : std::uint8_t {
    Keepalive = 0,
    Failed = 1,
    Hello = 2,
    Current = 3,
    Item = 4,
    Blocks = 5,
    End = 6,
    Enter = 7,
    Leave = 8,
    Create = 9,
    Patch = 10,
    Data = 11,
    Hole = 12,
    Link = 13,
    Remove = 14,
    Close = 15,
    Applied = 16,
    State = 17,
};

struct Frame {
    Tag tag = Tag::Keepalive;
    std::uint64_t number = 0;
    ByteView payload{};  // It is valid until the next frame is read.
};

using Sink = std::function<void(const Frame&)>;
using Source = std::function<Frame()>;
using Hash = std::pair<std::uint64_t, std::uint64_t>;

[[nodiscard]] Hash hash_of(ByteView bytes, std::uint64_t seed = 0);
// Unless `ok`, fails because of malformed input.
void well_formed(bool ok, const char* what);

// Each checksum is the seed of the next, so frames cannot be lost, repeated or reordered.
class Framing {
public:
    void append(const Frame& frame, Bytes& out);
    // `fill` must fill all of its buffer.
    [[nodiscard]] Frame read(const std::function<void(std::span<std::uint8_t>)>& fill);

private:
    std::uint64_t written_ = 0;
    std::uint64_t read_ = 0;
    Bytes frame_;
};

// Writing and reading each begin at the start of the file.
class FrameFile {
public:
    explicit FrameFile(int file) : file_(file) {}

    void put(const Frame& frame);
    void flush();
    [[nodiscard]] Frame next();

    [[nodiscard]] std::uint64_t size() const { return written_ + output_.size(); }

private:
    int file_;
    Framing framing_;
    Bytes output_;
    std::uint64_t written_ = 0;
    std::uint64_t read_ = 0;
};

// The socket to the other side. While it exists, progress() sends keepalives, and never blocks.
class Channel {
public:
    Channel(int socket, std::uint32_t timeout_ms, std::string peer);
    Channel(const Channel&) = delete;
    Channel& operator=(const Channel&) = delete;
    ~Channel();

    void put(const Frame& frame);
    void flush();
    // Skips keepalives, and throws a failure that the other side reports.
    [[nodiscard]] Frame next();
    // Runs `work`, and reports its failure to the other side.
    [[nodiscard]] Result<void> converse(const std::function<void()>& work);

private:
    bool send_some();
    bool wait(bool to_send);
    void fill(std::span<std::uint8_t> buffer);

    int socket_;
    std::chrono::milliseconds timeout_;
    std::string peer_;
    Framing framing_;
    Bytes output_;
    Bytes input_;
    std::size_t consumed_ = 0;
    Steady::time_point last_keepalive_ = Steady::now();
    bool broken_ = false;
};

}  // namespace shoal::host::copier
