#include "node/host/leases/checker.h"

#include "node/host/net/address.h"

#include <asio/connect.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using asio::ip::tcp;
using catalog::Health;
using std::chrono::milliseconds;

constexpr std::size_t kUnderWayMax = 64;

// As Consul has it: "too many requests" is a warning.
Finding judge(const registry::Answer& answer) {
    const auto said = "HTTP " + std::to_string(answer.status);
    const bool good = answer.status >= 200 && answer.status < 300;
    return {good                   ? Health::Passing
            : answer.status == 429 ? Health::Warning
                                   : Health::Critical,
            said};
}

// Of "localhost:8080", "10.0.0.1:8080" or "[::1]:8080". Asks name servers, so not for the loop.
Result<std::vector<tcp::endpoint>> resolved(asio::thread_pool& threads, const std::string& target) {
    const auto colon = target.rfind(':');
    if (colon == std::string::npos) return fail(Errc::Malformed, "expected HOST:PORT");
    // Go's programs mean their own host by ":8080".
    const auto host = colon == 0 ? "localhost" : target.substr(0, colon);
    asio::error_code error;
    const auto found = tcp::resolver{threads}.resolve(host, target.substr(colon + 1),
                                                      tcp::resolver::numeric_service, error);
    if (error) return fail(Errc::NotFound, error.message());
    return std::vector<tcp::endpoint>{found.begin(), found.end()};
}

// Tries the addresses in turn, until one accepts or the time is over.
void knock(asio::io_context& loop, const catalog::Check& check,
           const Result<std::vector<tcp::endpoint>>& at, std::function<void(Finding)> done) {
    const auto subject = "TCP to " + check.target;
    if (!at) return done({.output = subject + ": " + at.error().detail});
    const auto socket = std::make_shared<tcp::socket>(loop);
    const auto deadline =
        std::make_shared<asio::steady_timer>(loop, milliseconds{check.timeout_ms});
    deadline->async_wait([socket](const asio::error_code& error) {
        asio::error_code ignored;
        if (!error) socket->close(ignored);
    });
    asio::async_connect(*socket, *at,
                        [socket, deadline, subject, done = std::move(done)](
                            const asio::error_code& error, const tcp::endpoint& /*where*/) {
                            deadline->cancel();
                            if (error) return done({.output = subject + ": " + error.message()});
                            done({Health::Passing, subject + " is accepted"});
                        });
}

}  // namespace

Checker::Checker(asio::io_context& loop) : loop_(loop), alive_(std::make_shared<Checker*>(this)) {}

Checker::~Checker() {
    alive_.reset();
    threads_.stop();
    threads_.join();
}

bool Checker::look(const catalog::Check& check, std::function<void(Finding)> done) {
    if (under_way_ == kUnderWayMax) return false;
    ++under_way_;
    auto answer = [weak = std::weak_ptr{alive_}, done = std::move(done)](Finding finding) {
        const auto self = weak.lock();
        if (!self) return;
        --(*self)->under_way_;
        finding.output.resize(std::min(finding.output.size(), catalog::kOutputMax));
        done(std::move(finding));
    };
    if (check.kind == catalog::Check::Kind::Http) {
        ask_http(check, std::move(answer));
    } else {
        ask_tcp(check, std::move(answer));
    }
    return true;
}

void Checker::ask_http(const catalog::Check& check, std::function<void(Finding)> done) {
    const milliseconds patience{check.timeout_ms};
    // Headers may hold a token, which a redirect must not carry to another server.
    registry::Question question{
        .url = check.target, .secrets = check.headers, .connect_in = patience};
    question.identity.anybody = check.insecure;
    question.identity.place = "the node's /etc/ssl/certs, or let the check take any certificate";
    question.stalled_after =
        std::max(std::chrono::seconds{1}, std::chrono::ceil<std::chrono::seconds>(patience));
    // However long the page is: what it says is not read.
    question.take = [](const registry::Answer& /*answer*/, std::string_view /*bytes*/) {
        return registry::Outcome<void>{};
    };
    asio::post(threads_, [this, question = std::move(question), patience,
                          weak = std::weak_ptr{alive_}, done = std::move(done)]() mutable {
        const auto end = std::chrono::steady_clock::now() + patience;
        const auto answer = transfer_.ask(question, [end, &weak] {
            return std::chrono::steady_clock::now() < end && !weak.expired();
        });
        Finding finding = answer ? judge(*answer) : Finding{.output = answer.error().detail};
        asio::post(loop_, [done = std::move(done), finding = std::move(finding)]() mutable {
            done(std::move(finding));
        });
    });
}

void Checker::ask_tcp(const catalog::Check& check, std::function<void(Finding)> done) {
    if (const auto at = parse_endpoint(check.target, 0)) {
        const std::vector<tcp::endpoint> one{{*to_address(at->ip), at->port}};
        return knock(loop_, check, one, std::move(done));
    }
    asio::post(threads_, [this, check, done = std::move(done)]() mutable {
        asio::post(loop_, [&loop = loop_, check, at = resolved(threads_, check.target),
                           done = std::move(done)] { knock(loop, check, at, done); });
    });
}

}  // namespace shoal::host
