#include "node/host/faces/consul_words.h"

#include "node/api/quantities.h"

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::host::consul {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kWaitMost{60'000};  // clients take an early answer for what it is

http::Response with_headers(http::Response response, std::uint64_t index) {
    response.headers["X-Consul-Index"] = std::to_string(index);
    response.headers["X-Consul-KnownLeader"] = "true";
    response.headers["X-Consul-LastContact"] = "0";
    return response;
}

// "1.5" -> 1500
std::optional<std::int64_t> thousandths(std::string_view number) {
    constexpr std::uint32_t kWholeMost = 1'000'000'000;  // as hours too, it fits into the sum
    const auto point = std::min(number.find('.'), number.size());
    const auto whole = api::parse_number<std::uint32_t>(number.substr(0, point));
    const std::string behind{number.substr(std::min(point + 1, number.size()))};
    const auto part = api::parse_number<std::uint32_t>((behind + "000").substr(0, 3));
    if (!whole || !part || *whole > kWholeMost) return std::nullopt;
    return std::int64_t{*whole} * 1000 + *part;
}

}  // namespace

std::optional<milliseconds> parse_wait(const std::string& text) {
    constexpr std::array<std::pair<std::string_view, std::int64_t>, 4> kUnits{
        {{"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}}};
    constexpr std::string_view kDigits = "0123456789.";
    constexpr std::size_t kTextMost = 64;  // keeps the sum within its type
    if (text == "0") return milliseconds{0};
    if (text.empty() || text.size() > kTextMost) return std::nullopt;
    milliseconds out{0};
    // Programs in Go write 90 seconds as "1m30s".
    for (std::string_view rest = text; !rest.empty();) {
        const auto digits = rest.substr(0, rest.find_first_not_of(kDigits));
        rest.remove_prefix(digits.size());
        const auto word = rest.substr(0, rest.find_first_of(kDigits));
        rest.remove_prefix(word.size());
        const auto number = thousandths(digits);
        const auto* unit = std::find_if(kUnits.begin(), kUnits.end(),
                                        [&](const auto& one) { return one.first == word; });
        if (!number || unit == kUnits.end()) return std::nullopt;
        out += milliseconds{*number * unit->second / 1000};
    }
    return out;
}

std::string text_of(const nlohmann::json& body) {
    return body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

http::Response to_response(const nlohmann::json& body) {
    return {.body = text_of(body)};
}

http::Response plain(int status, std::string text) {
    return {.status = status, .content_type = "text/plain", .body = std::move(text)};
}

void answer_when_new(const FaceCall& call, Changes::Prefixes prefixes,
                     std::function<http::Response()> make) {
    auto& changes = call.node.changes();
    const auto now = changes.last(prefixes);
    const auto seen = api::parse_number<std::uint64_t>(call.word("index"));
    const auto asked = call.has("wait") ? parse_wait(call.word("wait")) : kWaitMost;
    if (!asked) {
        return call.respond(plain(400, "Invalid wait time: a number and ms, s, m or h"));
    }
    // A number of another node says nothing here: the client hears at once which is ours.
    if (!seen || *seen != now) return call.respond(with_headers(make(), now));
    const auto wait = asked->count() == 0 ? kWaitMost : std::min(*asked, kWaitMost);
    changes.await(
        prefixes, now, wait,
        [&changes, &node = call.node, prefixes, make = std::move(make), respond = call.respond] {
            if (node.member() == nullptr) return;  // It has left its cluster.
            respond(with_headers(make(), changes.last(prefixes)));
        });
}

}  // namespace shoal::host::consul
