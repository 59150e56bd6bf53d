#include "node/platform/http/websocket.h"

#include "node/api/content.h"
#include "node/api/exec_frame.h"
#include "node/base/ascii.h"

#include <nlohmann/json.hpp>
#include <openssl/sha.h>

namespace shoal::host::http {
namespace {

constexpr std::uint8_t kBinaryOpcode = 2;
constexpr std::uint8_t kCloseOpcode = 8;
constexpr std::uint8_t kPingOpcode = 9;
constexpr std::uint8_t kPongOpcode = 10;

Bytes websocket_frame(std::uint8_t opcode, const Bytes& payload) {
    const std::uint64_t size = payload.size();
    const unsigned size_bytes = size < 126 ? 0 : size < 65'536 ? 2 : 8;
    const std::uint64_t marker = size_bytes == 2 ? 126 : 127;
    Bytes out{static_cast<std::uint8_t>(0x80U | opcode),
              static_cast<std::uint8_t>(size_bytes == 0 ? size : marker)};
    for (unsigned i = size_bytes; i > 0; --i) {
        out.push_back(static_cast<std::uint8_t>(size >> (8 * (i - 1))));
    }
    out.insert(out.end(), payload.begin(), payload.end());
    return out;
}

class WebSocketPipe final : public Pipe, public std::enable_shared_from_this<WebSocketPipe> {
public:
    explicit WebSocketPipe(std::shared_ptr<Pipe> socket) : socket_(std::move(socket)) {}

    [[nodiscard]] NodeId peer() const override { return socket_->peer(); }

    void read(Read done) override {
        socket_->read([weak = weak_from_this(), done = std::move(done)](const Result<Bytes>& got) {
            const auto self = weak.lock();
            if (!self) return;
            if (!got || got->empty()) return done(got);
            auto data = self->decoder_.decode(*got);
            if (data && self->decoder_.is_closed()) return done(Bytes{});
            if (data && data->empty()) return self->read(done);
            done(std::move(data));
        });
    }

    // A pong goes with the next data, because a pipe takes one write at a time.
    void write(Bytes bytes, Written done) override {
        auto out = decoder_.take_reply();
        const auto frame = websocket_frame(kBinaryOpcode, bytes);
        out.insert(out.end(), frame.begin(), frame.end());
        socket_->write(std::move(out), std::move(done));
    }

    void finish() override {
        if (std::exchange(is_finished_, true)) return;
        socket_->write(websocket_frame(kCloseOpcode, {}),
                       [socket = socket_](const Result<void>& /*written*/) { socket->finish(); });
    }

    void close() override { socket_->close(); }

private:
    std::shared_ptr<Pipe> socket_;
    WebSocketDecoder decoder_;
    bool is_finished_ = false;
};

std::string websocket_accept(const std::string& key) {
    const auto text = to_bytes(key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
    Bytes digest(SHA_DIGEST_LENGTH);
    SHA1(text.data(), text.size(), digest.data());
    return api::to_base64(to_text(digest));
}

void send_trouble(const std::shared_ptr<Pipe>& pipe, const std::string& error_body) {
    const auto body = nlohmann::json::parse(error_body, nullptr, false);
    const nlohmann::json::json_pointer where{"/error/message"};
    const bool has_message = body.contains(where) && body[where].is_string();
    const auto message = has_message ? body[where].get<std::string>() : "the command did not start";
    pipe->write(
        to_bytes(api::encode({api::ExecKind::Trouble, message.substr(0, api::kExecFrameMax)})),
        [pipe](const Result<void>& /*written*/) { pipe->finish(); });
}

}  // namespace

Result<Bytes> WebSocketDecoder::decode(ByteView bytes) {
    Bytes out;
    for (const std::uint8_t byte : bytes) {
        if (is_closed_) break;
        if (is_in_payload_) {
            (opcode_ < kCloseOpcode ? out : control_).push_back(byte ^ mask_.at(read_++ % 4));
        } else {
            head_.push_back(byte);
            if (const auto good = read_head(); !good) return fail(good.error());
        }
        if (is_in_payload_ && read_ == size_) end_frame();
    }
    return out;
}

Result<void> WebSocketDecoder::read_head() {
    if (head_.size() < 2) return {};
    opcode_ = head_[0] & 0x7FU;  // with the reserved bits, which must be 0
    const unsigned size = head_[1] & 0x7FU;
    const bool is_control = opcode_ >= kCloseOpcode && opcode_ <= kPongOpcode && size < 126;
    if ((head_[1] & 0x80U) == 0 || (opcode_ > kBinaryOpcode && !is_control)) {
        return fail(Errc::Malformed, "this is not a WebSocket frame of a client");
    }
    const std::size_t size_bytes = size < 126 ? 0 : size == 126 ? 2 : 8;
    if (head_.size() < 2 + size_bytes + mask_.size()) return {};
    size_ = size_bytes == 0 ? size : 0;
    for (std::size_t i = 0; i < size_bytes; ++i) {
        size_ = size_ << 8U | head_[2 + i];
    }
    std::copy(head_.end() - 4, head_.end(), mask_.begin());
    is_in_payload_ = true;
    return {};
}

void WebSocketDecoder::end_frame() {
    if (opcode_ == kPingOpcode) reply_ = websocket_frame(kPongOpcode, control_);
    is_closed_ = opcode_ == kCloseOpcode;
    is_in_payload_ = false;
    read_ = 0;
    head_.clear();
    control_.clear();
}

bool is_websocket_exec(const Request& request) {
    const auto upgrade = request.headers.find("upgrade");
    return request.method == "GET" && request.path.ends_with("/exec") &&
           upgrade != request.headers.end() && lower(upgrade->second) == "websocket" &&
           request.headers.contains("sec-websocket-key");
}

void serve_websocket_exec(Request request, const Respond& respond, const Handler& handler) {
    const Fields headers{
        {"Sec-WebSocket-Accept", websocket_accept(request.headers.at("sec-websocket-key"))},
        {"Sec-WebSocket-Protocol", api::kExecProtocol}};
    request.method = "POST";
    request.body = request.query["body"];
    request.query.erase("body");
    request.headers["upgrade"] = api::kExecProtocol;
    request.headers["content-type"] = "application/json";
    handler(std::move(request), [headers, respond](const Response& response) {
        const auto begin = [response](std::shared_ptr<Pipe> socket) {
            const auto pipe = std::make_shared<WebSocketPipe>(std::move(socket));
            if (response.upgrade) return response.upgrade->begin(pipe);
            send_trouble(pipe, response.body);
        };
        respond({.status = 101,
                 .headers = headers,
                 .upgrade = std::make_shared<const Upgrade>(Upgrade{"websocket", begin})});
    });
}

}  // namespace shoal::host::http
