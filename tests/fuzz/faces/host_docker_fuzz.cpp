// Requests that a container may send to its Docker socket, which shows the project "shop".
#include "node/compat/docker/docker.h"
#include "node/host/features/audit/feature.h"
#include "node/host/router/routes.h"
#include "node/platform/http/socket_pipe.h"
#include "tests/fuzz/faces/face_node.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace shoal::fuzz {
namespace {

namespace http = host::http;

class DockerNode {
public:
    DockerNode() {
        submit("shop/web");
        submit("hidden-project/web");
        while (nlohmann::json::parse(send({}, {.method = "GET", .path = "/containers/json"}).body)
                   .size() < 2) {
            node_.loop().run_one();
        }
    }

    void run(const std::string& text) {
        const auto request = request_in(text);
        if (!request) return;
        const auto response = send({.projects = {"shop"}}, *request);
        if (response.upgrade) return open_and_hang_up(*response.upgrade);
        SHOAL_CHECK(response.content_type != "application/json" ||
                    nlohmann::json::accept(response.body));
        // An error may quote the request.
        SHOAL_CHECK(response.status != 200 || response.body.find("hidden") == std::string::npos);
    }

private:
    void submit(const std::string& name) {
        const nlohmann::json job = {
            {"name", name}, {"image", "fake/talk"}, {"environment", {{"KEY", "hidden-value"}}}};
        routes_.handle({.method = "PUT",
                        .path = "/v1/jobs/" + name,
                        .body = job.dump(),
                        .peer = http::UnixPeer{}},
                       [](const http::Response& response) { SHOAL_CHECK(response.status == 200); });
    }

    http::Response send(const host::docker::Scope& scope, const http::Request& request) {
        std::optional<http::Response> out;
        api_.answer(scope, request, [&](const http::Response& response) {
            SHOAL_CHECK(!out);  // A request is answered once.
            out = response;
        });
        while (!out) {
            node_.loop().run_one();
        }
        return *out;
    }

    void open_and_hang_up(const http::Upgrade& upgrade) {
        std::array<int, 2> ends{};
        SHOAL_CHECK(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) == 0);
        upgrade.begin(std::make_shared<http::SocketPipe>(
            node_.loop(), http::SocketPipe::Socket{node_.loop(), {AF_UNIX, 0}, ends[0]}));
        node_.loop().poll();
        ::close(ends[1]);
        node_.loop().poll();
    }

    FaceNode node_{host::RuntimeKind::Fake};
    host::Routes routes_{node_.loop(), node_.node(), node_.features(),
                         node_.features().get<host::AuditFeature>().log()};
    host::docker::Api api_{node_.loop(), node_.node(), node_.features(),
                           [this](const http::Request& request, const host::Respond& respond) {
                               routes_.handle(request, respond);
                           }};
};

}  // namespace
}  // namespace shoal::fuzz

extern "C" int LLVMFuzzerInitialize(int* /*argc*/, char*** /*argv*/) {
    shoal::fuzz::isolate_network();
    return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static shoal::fuzz::DockerNode node;
    node.run({data, data + size});
    return 0;
}
