#include "node/api/exec_frame.h"

#include <utility>

namespace shoal::api {
namespace {

constexpr std::size_t kHead = 5;
constexpr std::uint8_t kSignalMax = 64;

std::string in_bytes(std::size_t number, std::size_t count) {
    std::string out(count, '\0');
    for (auto at = count; at > 0; --at, number >>= 8U) {
        out[at - 1] = static_cast<char>(number & 0xFFU);
    }
    return out;
}

std::size_t from_bytes(std::string_view bytes) {
    std::size_t out = 0;
    for (const char one : bytes) {
        out = (out << 8U) | static_cast<std::uint8_t>(one);
    }
    return out;
}

ExecSender sender_of(ExecKind kind) {
    return kind < ExecKind::Output ? ExecSender::Caller : ExecSender::Node;
}

bool is_kind(std::uint8_t byte) {
    const auto kind = static_cast<ExecKind>(byte);
    return (kind >= ExecKind::Input && kind <= ExecKind::Signal) ||
           (kind >= ExecKind::Output && kind <= ExecKind::Trouble);
}

bool has_good_length(ExecKind kind, std::size_t length) {
    switch (kind) {
        case ExecKind::InputEnd:
            return length == 0;
        case ExecKind::Signal:
        case ExecKind::Exit:
            return length == 1;
        case ExecKind::Resize:
        case ExecKind::Taken:
            return length == 4;
        case ExecKind::Input:
        case ExecKind::Output:
        case ExecKind::Errors:
        case ExecKind::Trouble:
            return length <= kExecFrameMax;
    }
    return false;
}

bool is_sound(const ExecFrame& frame) {
    if (frame.kind != ExecKind::Signal) return true;
    const auto signal = number_in(frame);
    return signal > 0 && signal <= kSignalMax;
}

}  // namespace

std::string encode(const ExecFrame& frame) {
    std::string out(1, static_cast<char>(frame.kind));
    out += in_bytes(frame.bytes.size(), kHead - 1);
    out += frame.bytes;
    return out;
}

ExecFrame resize_frame(const TerminalSize& size) {
    return {ExecKind::Resize, in_bytes(size.rows, 2) + in_bytes(size.columns, 2)};
}

ExecFrame taken_frame(std::size_t bytes) {
    return {ExecKind::Taken, in_bytes(bytes, 4)};
}

ExecFrame byte_frame(ExecKind kind, std::uint8_t value) {
    return {kind, in_bytes(value, 1)};
}

TerminalSize size_in(const ExecFrame& frame) {
    const std::string_view bytes{frame.bytes};
    return {static_cast<std::uint16_t>(from_bytes(bytes.substr(0, 2))),
            static_cast<std::uint16_t>(from_bytes(bytes.substr(2)))};
}

std::size_t number_in(const ExecFrame& frame) {
    return from_bytes(frame.bytes);
}

void ExecReader::push(std::string_view bytes) {
    if (broken_) return;
    in_.erase(0, std::exchange(at_, 0));
    in_.append(bytes);
}

Result<std::optional<ExecFrame>> ExecReader::next() {
    const auto rest = std::string_view{in_}.substr(at_);
    if (!broken_ && rest.size() < kHead) return std::nullopt;
    if (!broken_) {
        const auto byte = static_cast<std::uint8_t>(rest.front());
        const auto length = from_bytes(rest.substr(1, kHead - 1));
        const auto kind = static_cast<ExecKind>(byte);
        if (is_kind(byte) && sender_of(kind) == from_ && has_good_length(kind, length)) {
            if (rest.size() - kHead < length) return std::nullopt;
            ExecFrame out{kind, std::string{rest.substr(kHead, length)}};
            at_ += kHead + length;
            if (is_sound(out)) return out;
        }
        broken_ = true;
    }
    return fail(Errc::Malformed, "the data is not a valid shoal-exec frame");
}

}  // namespace shoal::api
