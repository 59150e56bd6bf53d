#include "cli/jobs/exec_door.h"

#include "cli/jobs/exec_talk.h"
#include "cli/text/text.h"
#include "node/api/exec_frame.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <optional>
#include <poll.h>
#include <string_view>
#include <sys/socket.h>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t kHeadMax = 64U << 10U;
constexpr std::size_t kRefusalMax = 1U << 20U;

struct RawAnswer {
    long status = 0;
    std::string body{};  // of one that is no upgrade; else what came behind the head
};

// One request by hand, as libcurl knows no upgrade to a protocol of ours.
class Asking {
public:
    Asking(int socket, milliseconds patience)
        : socket_(socket), end_(steady_clock::now() + patience) {}

    bool send(std::string_view bytes) {
        while (!bytes.empty()) {
            const auto sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent > 0) {
                bytes.remove_prefix(static_cast<std::size_t>(sent));
            } else if ((errno != EAGAIN && errno != EINTR) || !wait_for(POLLOUT)) {
                return false;
            }
        }
        return true;
    }

    std::optional<RawAnswer> answer() {
        auto head_end = std::string::npos;
        while ((head_end = heard_.find("\r\n\r\n")) == std::string::npos) {
            if (heard_.size() > kHeadMax || !hear()) return std::nullopt;
        }
        const auto head = heard_.substr(0, head_end + 2);
        RawAnswer out{.status = status_in(head), .body = heard_.substr(head_end + 4)};
        if (out.status == 101) return out;
        const auto length = std::min(length_in(head), kRefusalMax);
        heard_ = std::move(out.body);
        while (heard_.size() < length) {
            if (!hear()) return std::nullopt;
        }
        out.body = std::move(heard_);
        return out;
    }

    [[nodiscard]] bool has_timed_out() const { return steady_clock::now() >= end_; }

private:
    static long status_in(const std::string& head) {
        constexpr std::string_view kVersion = "HTTP/1.1 ";
        if (!head.starts_with(kVersion)) return 0;
        return static_cast<long>(parse_number(head.substr(kVersion.size(), 3)).value_or(0));
    }

    static std::size_t length_in(std::string_view original) {
        const auto head = lower(original);
        constexpr std::string_view kName = "\r\ncontent-length:";
        const auto at = head.find(kName);
        if (at == std::string::npos) return 0;
        const auto from = at + kName.size();
        return parse_number(trimmed(head.substr(from, head.find("\r\n", from) - from))).value_or(0);
    }

    bool wait_for(short what) {
        const auto left = std::chrono::ceil<milliseconds>(end_ - steady_clock::now());
        pollfd watched{socket_, what, 0};
        return left.count() > 0 && ::poll(&watched, 1, static_cast<int>(left.count())) > 0;
    }

    bool hear() {
        std::array<char, 4096> piece{};
        for (;;) {
            const auto size = ::recv(socket_, piece.data(), piece.size(), MSG_DONTWAIT);
            if (size > 0) {
                heard_.append(piece.data(), static_cast<std::size_t>(size));
                return true;
            }
            const bool goes_on = size < 0 && (errno == EAGAIN || errno == EINTR);
            if (!goes_on || !wait_for(POLLIN)) return false;
        }
    }

    int socket_;
    steady_clock::time_point end_;
    std::string heard_;
};

enum class BodyPlace : std::uint8_t { Body, Header };

std::string text_of(const Request& request, const Address& address, const std::string& bearer,
                    BodyPlace place) {
    std::string target = request.path;
    char separator = '?';
    for (const auto& [key, value] : request.query) {
        target += separator + key + "=" + url_escaped(value);
        separator = '&';
    }
    const auto* http = std::get_if<HttpAddress>(&address);
    auto out = fmt::format("{} {} HTTP/1.1\r\nHost: {}\r\nConnection: Upgrade\r\nUpgrade: {}\r\n",
                           request.method, target, http != nullptr ? http->authority : "localhost",
                           request.upgrade);
    if (!bearer.empty()) out += "Authorization: Bearer " + bearer + "\r\n";
    if (!request.body) return out + "\r\n";
    const auto body = request.body->dump(-1, ' ', true, Json::error_handler_t::replace);
    out += "Content-Type: application/json\r\n";
    if (place == BodyPlace::Header) return out + "Shoal-Body: " + body + "\r\n\r\n";
    return out + fmt::format("Content-Length: {}\r\n\r\n{}", body.size(), body);
}

Failure refusal(const Request& request, const Address& address, const RawAnswer& answer) {
    if (answer.status == 426 && uses_tls(address)) {
        return {Exit::Failed, request.wanted,
                to_string(address) + " did not pass the Upgrade header on to the node",
                "let the proxy forward 'Upgrade: shoal-exec', or use an ssh:// address"};
    }
    const auto body = parse_json(answer.body).value_or(Json{});
    const auto error = api::read_response<api::ErrorResponse>(body).error;
    if (!error) {
        return {Exit::Failed, request.wanted,
                fmt::format("{} answered with status {}, but not with a shoal API response",
                            to_string(address), answer.status),
                "check that SHOAL_ADDR points to a shoal agent"};
    }
    return failure_of(request.wanted, *error);
}

Failure missing_answer(const Request& request, const Address& address, bool has_timed_out) {
    if (!has_timed_out) return exec_connection_broke();
    return {Exit::Unreachable, request.wanted,
            to_string(address) + ": no answer in time; the command may have started",
            "run the command again with a longer --timeout, if it can safely run twice"};
}

// HAProxy removes the Upgrade header from a request that has a body.
bool needs_body_in_header(const Address& address, const RawAnswer& answer, BodyPlace place) {
    return answer.status == 426 && place == BodyPlace::Body && uses_tls(address);
}

Outcome<ExecLine> open_line(const Client::Settings& settings, const Request& request,
                            BodyPlace place) {
    std::vector<std::string> refusals;
    std::string hint;
    for (const auto& address : settings.addresses) {
        Connection connection{address, {}, settings.ca_file};
        const auto socket = connection.dial();
        if (!socket) {
            refusals.push_back(to_string(address) + ": " + socket.error().reason);
            if (hint.empty()) hint = socket.error().hint;
            continue;
        }
        Asking asking{*socket, settings.timeout};
        auto answer = asking.send(text_of(request, address, settings.bearer, place))
                          ? asking.answer()
                          : std::optional<RawAnswer>{};
        if (!answer) return failed(missing_answer(request, address, asking.has_timed_out()));
        if (needs_body_in_header(address, *answer, place)) {
            return open_line(settings, request, BodyPlace::Header);
        }
        if (answer->status != 101) return failed(refusal(request, address, *answer));
        return ExecLine{std::move(connection), *socket, std::move(answer->body)};
    }
    return failed({Exit::Unreachable, request.wanted, join(refusals, "\n"), hint});
}

}  // namespace

Outcome<ExecLine> open_exec_line(const Client::Settings& settings, const Request& request) {
    return open_line(settings, request, BodyPlace::Body);
}

}  // namespace shoal::cli
