// The server's side of one gRPC connection, without TLS or compression. nghttp2 does the HTTP/2, on
// the loop's thread. Destroying the connection closes it and calls nothing.
#pragma once

#include "node/platform/sys/pipe.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

struct nghttp2_session;

namespace shoal::host::http {

using StreamId = std::int32_t;

enum class GrpcStatus : std::uint8_t {
    Ok = 0,
    InvalidArgument = 3,
    ResourceExhausted = 8,
    Unimplemented = 12,
};

class GrpcConnection : public std::enable_shared_from_this<GrpcConnection> {
public:
    static constexpr std::uint32_t kStreamsMax = 128;

    // These are never called from within a public function. Only `closed` may destroy their owner.
    struct Events {
        std::function<void(StreamId, const std::string& method, const std::string&)> message{};
        std::function<void(StreamId)> ended{};  // the client sends no more; it may be repeated
        std::function<void()> closed{};
    };

    // `all_buffered` counts the bytes that all connections of a server hold.
    GrpcConnection(std::shared_ptr<Pipe> pipe, std::shared_ptr<std::size_t> all_buffered,
                   Events events);
    ~GrpcConnection();
    GrpcConnection(const GrpcConnection&) = delete;
    GrpcConnection& operator=(const GrpcConnection&) = delete;

    void start();
    // These two ignore a stream that is finished. A connection that buffers too much is closed.
    void send(StreamId id, std::string_view message);
    void finish(StreamId id, GrpcStatus status, const std::string& why = "");
    void close();

    // Whether messages that can wait should do so.
    [[nodiscard]] bool is_congested() const;

private:
    struct Callbacks;

    struct Stream {
        std::string method{};
        std::string in{};
        std::string out{};
        std::size_t sent = 0;  // of `out`
        std::optional<GrpcStatus> status{};
        std::string why{};
    };

    [[nodiscard]] Stream* unfinished(StreamId id);
    void read();
    void receive(const Bytes& bytes);
    void deliver(StreamId id, Stream& stream);
    void flush();
    void count_buffers();

    std::shared_ptr<Pipe> pipe_;
    std::shared_ptr<std::size_t> all_buffered_;
    Events events_;
    nghttp2_session* session_ = nullptr;
    std::map<StreamId, Stream> streams_;
    std::vector<StreamId> ended_;
    std::size_t buffered_ = 0;
    bool is_receiving_ = false;
    bool is_writing_ = false;
    bool is_closed_ = false;
};

}  // namespace shoal::host::http
