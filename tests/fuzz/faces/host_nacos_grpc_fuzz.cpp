// What anybody may send to the gRPC port of the Nacos API. Each line of an input is a call
// "TYPE JSON", a message "~TYPE JSON" on the stream, "=PROTOBUF", or "!HTTP2".
#include "node/base/ascii.h"
#include "node/compat/nacos/nacos_server.h"
#include "tests/fuzz/faces/face_node.h"

#include <asio/post.hpp>

#include <cstddef>
#include <cstdint>

namespace shoal::fuzz {
namespace {

namespace nacos = host::nacos;

// Delivers the input in pieces and then ends, and discards the output.
class ScriptedPipe : public host::Pipe {
public:
    ScriptedPipe(asio::io_context& loop, std::string input)
        : loop_(loop), input_(std::move(input)) {}

    [[nodiscard]] NodeId peer() const override { return {}; }

    void read(Read done) override {
        constexpr std::size_t kPiece = 100;
        asio::post(loop_, [done, piece = to_bytes(input_.substr(0, kPiece))] { done(piece); });
        input_.erase(0, kPiece);
    }

    void write(Bytes /*bytes*/, Written done) override {
        asio::post(loop_, [done] { done({}); });
    }

    void finish() override {}

    void close() override {}

private:
    asio::io_context& loop_;
    std::string input_;
};

std::string big_endian(std::size_t number, unsigned bytes) {
    std::string out;
    for (unsigned left = bytes; left > 0; --left) {
        out += static_cast<char>(number >> (8 * (left - 1)));
    }
    return out;
}

std::string frame(char type, char flags, std::size_t stream, const std::string& body) {
    return big_endian(body.size(), 3) + type + flags + big_endian(stream, 4) + body;
}

// In HPACK: POST, http, the authority "x", and the path.
std::string headers_frame(std::size_t stream, const std::string& path) {
    return frame(1, 4, stream, "\x83\x86\x01\x01x\x04" + big_endian(path.size(), 1) + path);
}

std::string data_frame(std::size_t stream, std::string_view line) {
    const auto space = std::min(line.find(' '), line.size());
    auto payload = nacos::encode_payload(line.substr(0, space), line.substr(space));
    SHOAL_CHECK(nacos::decode_payload(payload).value().body == line.substr(space));
    if (line.starts_with('=')) payload = line.substr(1);
    return frame(0, stream == 1 ? '\0' : '\1', stream, big_endian(payload.size(), 5) + payload);
}

std::string conversation(const std::string& input) {
    std::size_t stream = 1;
    auto out = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0, "") +
               headers_frame(stream, "/BiRequestStream/requestBiStream");
    for (const auto line : split(input, '\n')) {
        if (line.starts_with('!')) {
            out += line.substr(1);
        } else if (line.starts_with('~')) {
            out += data_frame(1, line.substr(1));
        } else {
            stream += 2;
            out += headers_frame(stream, "/Request/request") + data_frame(stream, line);
        }
    }
    return out;
}

void converse(FaceNode& node, const std::string& input) {
    while (!nacos::is_ready(node.node())) {
        node.loop().run_one();
    }
    // The server would only log an exception and close the connection.
    const auto admit = [&node](const host::http::Request& request, const host::Respond& respond,
                               const nacos::Run& run) noexcept {
        run({request, node.node(), node.features(), host::Caller{request.peer, "fuzz"}, respond});
    };
    const auto pipe = std::make_shared<ScriptedPipe>(node.loop(), conversation(input));
    node.features().get<nacos::GrpcServer>().serve(pipe, {{"127.0.0.1", 1}, admit});
    while (pipe.use_count() > 1) {
        node.loop().run_one();
    }
    node.send(host::answer_consul, "DELETE /v1/kv/?recurse", true);
    // An instance that outlives its connection for long is reported as a timeout.
    while (!host::leases_in(node.node().member()->cluster(), "").empty()) {
        node.loop().run_one();
    }
}

}  // namespace
}  // namespace shoal::fuzz

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::FaceNode node;
    shoal::fuzz::converse(node, {data, data + size});
    return 0;
}
