// A real node for the fuzz targets of the compatible APIs, which accept requests without a token.
//
// An input is a list of requests, separated by lines of "%%". A request is a line
// "METHOD TARGET [ACCEPT]", and then its body.
#pragma once

#include "node/base/check.h"
#include "node/compat/consul/consul.h"
#include "node/compat/eureka/eureka.h"
#include "node/compat/prometheus/prometheus.h"
#include "node/daemon/features.h"
#include "node/host/features/services/feature.h"
#include "node/platform/http/target.h"

#include <spdlog/spdlog.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <net/if.h>
#include <nlohmann/json.hpp>
#include <optional>
#include <sched.h>
#include <sstream>
#include <string>
#include <string_view>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace shoal::fuzz {

// A registration names addresses to check, so the process gets a network with only a loopback. It
// must not have a second thread yet.
inline void isolate_network() {
    SHOAL_CHECK(::unshare(::geteuid() == 0 ? CLONE_NEWNET : CLONE_NEWUSER | CLONE_NEWNET) == 0);
    ifreq loopback{};
    std::string_view{"lo"}.copy(loopback.ifr_name, IFNAMSIZ);
    loopback.ifr_flags = IFF_UP;
    const int control = ::socket(AF_INET, SOCK_DGRAM, 0);
    SHOAL_CHECK(::ioctl(control, SIOCSIFFLAGS, &loopback) == 0);
    ::close(control);
}

inline std::optional<host::http::Request> request_in(const std::string& text) {
    const auto line_end = std::min(text.find('\n'), text.size());
    std::istringstream line{text.substr(0, line_end)};
    host::http::Request request{.body = text.substr(std::min(line_end + 1, text.size()))};
    std::string target_text;
    line >> request.method >> target_text >> request.headers["accept"];
    auto target = host::http::parse_target(target_text, host::http::Repeated::Joined);
    if (!target) return std::nullopt;
    request.path = std::move(target->path);
    request.query = std::move(target->query);
    return request;
}

class FaceNode {
public:
    using Face = void (*)(const host::FaceCall&);

    explicit FaceNode(host::RuntimeKind runtime = host::RuntimeKind::None) {
        spdlog::set_level(spdlog::level::off);
        SHOAL_CHECK(::mkdtemp(folder_.data()) != nullptr);
        auto node =
            host::Node::open(loop_, clock_,
                             {.data_dir = folder_ + "/data",
                              .bind = "127.0.0.1",
                              .advertise = "127.0.0.1",
                              .runtime = runtime},
                             {},
                             {.relay = [](const NodeId&, const std::shared_ptr<host::Pipe>&) {},
                              .end = [](int, const std::string&) { std::abort(); }});
        SHOAL_CHECK(node.has_value() && (*node)->init().has_value());
        node_ = std::move(*node);
        features_ = host::make_features(loop_, *node_);
    }

    FaceNode(const FaceNode&) = delete;
    FaceNode& operator=(const FaceNode&) = delete;

    ~FaceNode() {
        features_.reset();
        node_.reset();
        std::filesystem::remove_all(folder_);
    }

    [[nodiscard]] asio::io_context& loop() { return loop_; }

    [[nodiscard]] host::Node& node() const { return *node_; }

    [[nodiscard]] host::Features& features() const { return *features_; }

    // Sends the requests of one input, reads the result through every API, and removes it.
    void run(Face face, const std::uint8_t* data, std::size_t size) {
        constexpr std::string_view kSeparator = "\n%%\n";
        const std::string input{data, data + size};
        for (std::size_t at = 0; at < input.size();) {
            const auto end = std::min(input.find(kSeparator, at), input.size());
            const auto before = registrations();
            send(face, input.substr(at, end - at), false);
            SHOAL_CHECK(registrations() == before);  // A read-only listener registers nothing.
            send(face, input.substr(at, end - at), true);
            at = end + kSeparator.size();
        }
        if (!registrations().empty()) read_everything();
        for (const auto& id : registrations()) {
            features_->get<host::ServicesFeature>().leases().drop(id);
        }
        send(host::answer_consul, "DELETE /v1/kv/?recurse", true);
        while (!registrations().empty()) {
            loop_.run_one();
        }
    }

    // Returns the answer, or nothing for an invalid target and for a query that blocks.
    std::optional<host::http::Response> send(Face face, const std::string& text, bool writes) {
        const auto request = request_in(text);
        if (!request) return std::nullopt;
        const auto answer = std::make_shared<std::optional<host::http::Response>>();
        face({*request, *node_, *features_, host::Caller{request->peer, "fuzz", !writes},
              [answer](host::http::Response got) {
                  SHOAL_CHECK(!answer->has_value());  // A request is answered once.
                  SHOAL_CHECK(got.content_type != "application/json" || got.body.empty() ||
                              nlohmann::json::accept(got.body));
                  *answer = std::move(got);
              }});
        // libFuzzer reports a request that is never answered as a timeout.
        while (!*answer && !request->query.contains("index")) {
            loop_.run_one();
        }
        loop_.poll();
        return *answer;
    }

private:
    [[nodiscard]] std::vector<std::string> registrations() const {
        std::vector<std::string> ids;
        for (const auto& lease : host::leases_in(node_->member()->cluster(), "")) {
            ids.push_back(lease.what.id);
        }
        return ids;
    }

    void read_everything() {
        const std::pair<Face, const char*> reads[] = {
            {host::answer_consul, "GET /v1/health/state/any"},
            {host::answer_consul, "GET /v1/agent/services"},
            {host::answer_eureka, "GET /eureka/apps application/json"},
            {host::answer_eureka, "GET /eureka/apps"},
            {host::answer_prometheus, "GET /targets/all"},
            {host::answer_prometheus, "GET /metrics"}};
        for (const auto& [face, request] : reads) {
            SHOAL_CHECK(send(face, request, false).value().status == 200);
        }
    }

    std::string folder_ = std::filesystem::temp_directory_path() / "shoal-fuzz-XXXXXX";
    asio::io_context loop_{1};
    host::Clock clock_;
    std::unique_ptr<host::Node> node_;
    std::unique_ptr<host::Features> features_;
};

}  // namespace shoal::fuzz
