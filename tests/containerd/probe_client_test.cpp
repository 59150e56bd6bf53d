// Network probes against servers in this process.
#include "node/containerd/common/probe_client.h"

#include "node/os/descriptor.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <filesystem>
#include <future>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/grpcpp.h>
#include <iterator>
#include <memory>
#include <string>
#include <sys/resource.h>
#include <sys/socket.h>
#include <vector>

namespace shoal::tests {
namespace {

using placement::CheckOutcome;
using ::testing::HasSubstr;
using ProbeKind = job::HealthCheck::Kind;
using Verdict = std::future<placement::CheckReport>;

class NetworkProbes : public ::testing::Test {
protected:
    void SetUp() override {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof address;
        auto* generic = reinterpret_cast<sockaddr*>(&address);
        ASSERT_EQ(::bind(listener_.get(), generic, size), 0);
        ASSERT_EQ(::getsockname(listener_.get(), generic, &size), 0);
        ASSERT_EQ(::listen(listener_.get(), SOMAXCONN), 0);
        port_ = std::to_string(ntohs(address.sin_port));
        rlimit files{};
        ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &files), 0);
        files.rlim_cur = files.rlim_max;
        ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &files), 0);
        client_ = std::make_unique<host::ctrd::ProbeClient>();
    }

    Verdict probe(ProbeKind kind, std::vector<std::string> test, std::uint32_t timeout = 300'000) {
        const auto promise = std::make_shared<std::promise<placement::CheckReport>>();
        client_->probe("127.0.0.1",
                       {.kind = kind,
                        .test = std::move(test),
                        .timeout_ms = timeout,
                        .follow_redirects = follows_},
                       [promise](const auto& report) { promise->set_value(report); });
        return promise->get_future();
    }

    // Accepts a connection and reads its request.
    os::Descriptor accept_request() {
        os::Descriptor connection{::accept(listener_.get(), nullptr, nullptr)};
        std::array<char, 4096> bytes{};
        const auto size = ::recv(connection.get(), bytes.data(), bytes.size(), 0);
        request_.assign(bytes.data(), static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
        return connection;
    }

    static void respond(const os::Descriptor& connection, const std::string& text) {
        (void)::send(connection.get(), text.data(), text.size(), MSG_NOSIGNAL);
    }

    static std::string response(int status, const std::string& headers = {}) {
        return "HTTP/1.1 " + std::to_string(status) + " X\r\nContent-Length: 0\r\n" + headers +
               "\r\n";
    }

    static std::string summary(Verdict verdict) {
        const auto report = verdict.get();
        if (report.outcome == CheckOutcome::Unknown) return "unknown";
        return (report.outcome == CheckOutcome::Passed ? "passed: " : "failed: ") + report.output;
    }

    std::string verdict_on(const std::string& text, ProbeKind kind = ProbeKind::Http) {
        auto verdict = probe(kind, {port_});
        respond(accept_request(), text);
        return summary(std::move(verdict));
    }

    static std::ptrdiff_t count_of(const char* directory) {
        return std::distance(std::filesystem::directory_iterator{directory}, {});
    }

    os::Descriptor listener_{::socket(AF_INET, SOCK_STREAM, 0)};
    std::string port_;
    std::string request_;
    bool follows_ = false;
    std::unique_ptr<host::ctrd::ProbeClient> client_;
};

TEST_F(NetworkProbes, TheStatusDecidesAndNoRedirectIsFollowed) {
    EXPECT_EQ(verdict_on(response(200)), "passed: HTTP 200");
    EXPECT_EQ(verdict_on(response(302, "Location: /other\r\n")), "passed: HTTP 302");
    EXPECT_EQ(verdict_on(response(400)), "failed: HTTP 400");
    EXPECT_EQ(verdict_on(response(503)), "failed: HTTP 503");
    EXPECT_EQ(verdict_on(""), "failed: connection closed without a response");
    EXPECT_THAT(verdict_on("+PONG\r\n"), HasSubstr("failed: "));
    EXPECT_THAT(verdict_on(response(200), ProbeKind::Https), HasSubstr("failed: "));
    EXPECT_THAT(verdict_on(response(200), ProbeKind::Grpc), HasSubstr("failed: "));
}

TEST_F(NetworkProbes, RedirectsToTheSameHostAreFollowedOnRequest) {
    follows_ = true;
    auto verdict = probe(ProbeKind::Http, {port_, "Host: shop.test"});
    respond(accept_request(), response(308, "Location: http://127.0.0.1:" + port_ + "/a/b\r\n"));
    respond(accept_request(), "HTTP/1.1 302 X\r\nlocation: c?d\r\n\r\n" + std::string(20'000, 'x'));
    respond(accept_request(), response(500));
    EXPECT_EQ(summary(std::move(verdict)), "failed: HTTP 500 after a redirect");
    EXPECT_THAT(request_, HasSubstr("GET /a/c?d HTTP/1.1\r\nHost: shop.test\r\n"));

    for (const std::string other : {"//localhost:", "ftp://127.0.0.1:"}) {
        EXPECT_EQ(verdict_on(response(302, "Location: " + other + port_ + "\r\n")),
                  "passed: HTTP 302");
    }
    EXPECT_EQ(verdict_on(response(201, "Location: /new\r\n")), "passed: HTTP 201");

    auto loop = probe(ProbeKind::Http, {port_});
    for (int i = 0; i < 10; ++i) {
        respond(accept_request(), response(302, "Location: /\r\n"));
    }
    EXPECT_EQ(summary(std::move(loop)), "failed: stopped after 10 redirects");
}

TEST_F(NetworkProbes, TheRequestHasThePathAndTheHeaders) {
    auto verdict = probe(ProbeKind::Http, {port_ + "/a/../b?c=1", "Host: shop.test", "X-Empty:"});
    respond(accept_request(), response(204));
    EXPECT_EQ(summary(std::move(verdict)), "passed: HTTP 204");
    EXPECT_THAT(request_, HasSubstr("GET /a/../b?c=1 HTTP/1.1\r\nHost: shop.test\r\n"));
    EXPECT_THAT(request_, HasSubstr("\r\nX-Empty:\r\n"));
}

TEST_F(NetworkProbes, AResponseIsBounded) {
    auto verdict = probe(ProbeKind::Http, {port_});
    const auto endless = accept_request();
    respond(endless, "HTTP/1.1 200 OK\r\n\r\n" + std::string(20'000, 'x'));
    EXPECT_EQ(summary(std::move(verdict)), "passed: HTTP 200");
    const auto header = "X: " + std::string(40'000, 'x') + "\r\n";
    EXPECT_THAT(verdict_on(response(200, header + header)), HasSubstr("more than 64 KiB"));
    EXPECT_EQ(summary(probe(ProbeKind::Http, {port_}, 50)), "failed: took longer than 50 ms");
}

TEST_F(NetworkProbes, TcpConnectsAndCloses) {
    EXPECT_EQ(summary(probe(ProbeKind::Tcp, {port_})), "passed: ");
    (void)accept_request();
    EXPECT_EQ(request_, "");
    ASSERT_EQ(::shutdown(listener_.get(), SHUT_RDWR), 0);
    for (const auto kind : {ProbeKind::Tcp, ProbeKind::Http, ProbeKind::Https, ProbeKind::Grpc}) {
        EXPECT_EQ(summary(probe(kind, {port_})), "failed: connection refused");
    }
}

TEST_F(NetworkProbes, GrpcPassesOnlyIfServing) {
    grpc::EnableDefaultHealthCheckService(true);
    grpc::CallbackGenericService nothing_else;
    grpc::ServerBuilder builder;
    int port = 0;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
    builder.RegisterCallbackGenericService(&nothing_else);
    const auto server = builder.BuildAndStart();
    const std::string name(200, 's');
    const auto verdict_of = [&](const std::string& service) {
        return summary(probe(ProbeKind::Grpc, {std::to_string(port), service}));
    };
    EXPECT_EQ(verdict_of(""), "passed: ");
    EXPECT_THAT(verdict_of(name), HasSubstr("failed: gRPC status NOT_FOUND"));
    server->GetHealthCheckService()->SetServingStatus(name, false);
    EXPECT_EQ(verdict_of(name), "failed: gRPC health NOT_SERVING");
    server->GetHealthCheckService()->SetServingStatus(name, true);
    EXPECT_EQ(verdict_of(name), "passed: ");
}

TEST_F(NetworkProbes, AThousandWaitAtOnceOnOneThread) {
    const auto threads = count_of("/proc/self/task");
    std::vector<Verdict> verdicts(1000);
    for (auto& verdict : verdicts) {
        verdict = probe(ProbeKind::Http, {port_});
    }
    std::vector<os::Descriptor> connections(verdicts.size());
    for (auto& connection : connections) {
        connection = accept_request();
    }
    EXPECT_LE(count_of("/proc/self/task"), threads + 1);
    for (const auto& connection : connections) {
        respond(connection, response(200));
    }
    for (auto& verdict : verdicts) {
        EXPECT_EQ(summary(std::move(verdict)), "passed: HTTP 200");
    }
}

TEST_F(NetworkProbes, ProbesBeyondTheLimitWaitAndClosingAnswersAll) {
    client_ = std::make_unique<host::ctrd::ProbeClient>(1);
    auto first = probe(ProbeKind::Http, {port_});
    auto second = probe(ProbeKind::Http, {port_});
    auto third = probe(ProbeKind::Tcp, {port_});
    respond(accept_request(), response(200));
    EXPECT_EQ(summary(std::move(first)), "passed: HTTP 200");
    const auto unanswered = accept_request();
    client_->close();
    EXPECT_EQ(summary(std::move(second)), "unknown");
    EXPECT_EQ(summary(std::move(third)), "unknown");
    EXPECT_EQ(summary(probe(ProbeKind::Tcp, {port_})), "unknown");
}

}  // namespace
}  // namespace shoal::tests
