#include "node/platform/http/grpc_connection.h"

#include "node/base/check.h"
#include "node/platform/sys/contain.h"

#include <algorithm>
#include <array>
#include <nghttp2/nghttp2.h>
#include <utility>

namespace shoal::host::http {
namespace {

constexpr std::size_t kGrpcPrefixBytes = 5;  // a flag for compression, and the length
constexpr std::size_t kGrpcMessageMax = 1U << 20U;
constexpr std::size_t kGrpcMethodMax = 256;
constexpr std::size_t kGrpcQueuedFramesMax = 1024;
// A connection may always buffer the first amount, and the second while all are below the third.
constexpr std::size_t kGrpcBufferGranted = 64U << 10U;
constexpr std::size_t kGrpcBufferMax = 16U << 20U;
constexpr std::size_t kGrpcAllBuffersMax = 128U << 20U;

// nghttp2 copies both texts, and changes neither.
nghttp2_nv http2_field(std::string_view name, std::string_view value) {
    const auto bytes = [](std::string_view text) {
        return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
    };
    return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

}  // namespace

// These only move bytes, because nghttp2 is not reentrant. It also dictates their parameters.
// NOLINTBEGIN(readability-function-size)
struct GrpcConnection::Callbacks {
    static GrpcConnection& self(void* user) { return *static_cast<GrpcConnection*>(user); }

    static int on_header(nghttp2_session* /*session*/, const nghttp2_frame* frame,
                         const std::uint8_t* name, std::size_t name_size, const std::uint8_t* value,
                         std::size_t size, std::uint8_t /*flags*/, void* user) {
        auto& stream = self(user).streams_[frame->hd.stream_id];
        if (to_text({name, name_size}) == ":path") {
            stream.method = to_text({value, std::min(size, kGrpcMethodMax)});
        }
        return 0;
    }

    static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* user) {
        const auto& head = frame->hd;
        if (head.type != NGHTTP2_HEADERS && head.type != NGHTTP2_DATA) return 0;
        if ((head.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
            self(user).ended_.push_back(head.stream_id);
        }
        if (head.type == NGHTTP2_DATA || frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
        const std::array fields{http2_field(":status", "200"),
                                http2_field("content-type", "application/grpc")};
        const nghttp2_data_provider body{{}, next_data};
        return nghttp2_submit_response(session, head.stream_id, fields.data(), fields.size(),
                                       &body);
    }

    static int on_data(nghttp2_session* /*session*/, std::uint8_t /*flags*/, StreamId id,
                       const std::uint8_t* data, std::size_t size, void* user) {
        if (auto* stream = self(user).unfinished(id)) stream->in += to_text({data, size});
        return 0;
    }

    static int on_close(nghttp2_session* /*session*/, StreamId id, std::uint32_t /*error*/,
                        void* user) {
        self(user).streams_.erase(id);
        self(user).ended_.push_back(id);
        return 0;
    }

    static ssize_t next_data(nghttp2_session* session, StreamId id, std::uint8_t* buffer,
                             std::size_t room, std::uint32_t* flags,
                             nghttp2_data_source* /*source*/, void* user) {
        auto& stream = self(user).streams_[id];
        if (stream.out.empty() && !stream.status) return NGHTTP2_ERR_DEFERRED;
        const auto size = stream.out.copy(reinterpret_cast<char*>(buffer), room, stream.sent);
        stream.sent += size;
        if (stream.sent == stream.out.size()) {
            std::string{}.swap(stream.out);
            stream.sent = 0;
        }
        if (stream.out.empty() && stream.status) {
            *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
            const auto status = std::to_string(static_cast<int>(*stream.status));
            const std::array fields{http2_field("grpc-status", status),
                                    http2_field("grpc-message", stream.why)};
            nghttp2_submit_trailer(session, id, fields.data(), stream.why.empty() ? 1 : 2);
        }
        return static_cast<ssize_t>(size);
    }
};

// NOLINTEND(readability-function-size)

GrpcConnection::GrpcConnection(std::shared_ptr<Pipe> pipe,
                               std::shared_ptr<std::size_t> all_buffered, Events events)
    : pipe_(std::move(pipe)), all_buffered_(std::move(all_buffered)), events_(std::move(events)) {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_option* options = nullptr;
    SHOAL_CHECK(nghttp2_session_callbacks_new(&callbacks) == 0 &&
                nghttp2_option_new(&options) == 0);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_close);
    nghttp2_option_set_no_closed_streams(options, 1);
    SHOAL_CHECK(nghttp2_session_server_new2(&session_, callbacks, this, options) == 0);
    nghttp2_option_del(options);
    nghttp2_session_callbacks_del(callbacks);
}

GrpcConnection::~GrpcConnection() {
    nghttp2_session_del(session_);
    *all_buffered_ -= buffered_;
}

void GrpcConnection::start() {
    const nghttp2_settings_entry streams{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kStreamsMax};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &streams, 1);
    flush();
    read();
}

void GrpcConnection::send(StreamId id, std::string_view message) {
    auto* stream = unfinished(id);
    if (stream == nullptr) return;
    stream->out += '\0';
    for (const unsigned shift : {24U, 16U, 8U, 0U}) {
        stream->out += static_cast<char>(message.size() >> shift);
    }
    stream->out += message;
    nghttp2_session_resume_data(session_, id);
    flush();
}

void GrpcConnection::finish(StreamId id, GrpcStatus status, const std::string& why) {
    auto* stream = unfinished(id);
    if (stream == nullptr) return;
    stream->status = status;
    stream->why = why;
    nghttp2_session_resume_data(session_, id);
    flush();
}

// The next read fails, and reports the end.
void GrpcConnection::close() {
    if (!std::exchange(is_closed_, true)) pipe_->close();
}

bool GrpcConnection::is_congested() const {
    return buffered_ > kGrpcBufferMax / 16 || *all_buffered_ > kGrpcAllBuffersMax / 2;
}

GrpcConnection::Stream* GrpcConnection::unfinished(StreamId id) {
    const auto found = streams_.find(id);
    return is_closed_ || found == streams_.end() || found->second.status ? nullptr : &found->second;
}

void GrpcConnection::read() {
    pipe_->read([weak = weak_from_this()](const Result<Bytes>& bytes) {
        const auto self = weak.lock();
        if (!self) return;
        if (!bytes || bytes->empty() || self->is_closed_) return self->events_.closed();
        if (!contain("a gRPC request", [&] { self->receive(*bytes); })) self->close();
        self->read();
    });
}

void GrpcConnection::receive(const Bytes& bytes) {
    if (nghttp2_session_mem_recv(session_, bytes.data(), bytes.size()) < 0 ||
        nghttp2_session_get_outbound_queue_size(session_) > kGrpcQueuedFramesMax) {
        return close();
    }
    is_receiving_ = true;  // Sending would remove streams.
    for (auto& [id, stream] : streams_) {
        deliver(id, stream);
    }
    for (const StreamId id : std::exchange(ended_, {})) {
        events_.ended(id);
    }
    is_receiving_ = false;
    flush();
}

void GrpcConnection::deliver(StreamId id, Stream& stream) {
    while (!is_closed_ && !stream.status && stream.in.size() >= kGrpcPrefixBytes) {
        if (stream.in[0] != 0) {
            return finish(id, GrpcStatus::Unimplemented, "compression is not supported");
        }
        std::size_t size = 0;
        for (std::size_t i = 1; i < kGrpcPrefixBytes; ++i) {
            size = size << 8U | static_cast<std::uint8_t>(stream.in[i]);
        }
        if (size > kGrpcMessageMax) {
            return finish(id, GrpcStatus::ResourceExhausted, "a message may have up to 1 MiB");
        }
        if (stream.in.size() < kGrpcPrefixBytes + size) return;
        const auto message = stream.in.substr(kGrpcPrefixBytes, size);
        stream.in.erase(0, kGrpcPrefixBytes + size).shrink_to_fit();
        events_.message(id, stream.method, message);
    }
}

void GrpcConnection::flush() {
    if (is_receiving_ || is_writing_ || is_closed_) return count_buffers();
    Bytes out;
    while (out.size() < kGrpcBufferGranted) {
        const std::uint8_t* data = nullptr;
        const auto size = nghttp2_session_mem_send(session_, &data);
        if (size < 0) return close();
        if (size == 0) break;
        out.insert(out.end(), data, data + size);
    }
    count_buffers();
    if (out.empty()) {
        if (nghttp2_session_want_read(session_) == 0) close();
        return;
    }
    is_writing_ = true;
    pipe_->write(std::move(out), [weak = weak_from_this()](const Result<void>& written) {
        const auto self = weak.lock();
        if (!self) return;
        if (!written) return self->close();
        self->is_writing_ = false;
        self->flush();
    });
}

void GrpcConnection::count_buffers() {
    const auto before = std::exchange(buffered_, 0);
    for (const auto& [id, stream] : streams_) {
        buffered_ += stream.in.size() + stream.out.size();
    }
    *all_buffered_ = *all_buffered_ - before + buffered_;
    const auto limit = *all_buffered_ > kGrpcAllBuffersMax ? kGrpcBufferGranted : kGrpcBufferMax;
    if (buffered_ > std::max(before, limit)) close();
}

}  // namespace shoal::host::http
