#include "node/images/registry/rounds.h"

#include "node/base/cause.h"
#include "node/images/registry/advice.h"

#include <algorithm>
#include <array>
#include <ctime>
#include <thread>
#include <utility>

namespace shoal::host::registry {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr seconds kFailedFor{300};
constexpr milliseconds kPauseMax{30'000};
constexpr std::uint64_t kFurther = 256U << 10U;  // fewer bytes are no reason to go on for ever

std::string clock_in(seconds time) {
    const auto then = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now() + time);
    std::tm parts{};
    std::array<char, 32> text{};
    ::gmtime_r(&then, &parts);
    const auto size = std::strftime(text.data(), text.size(), "%H:%M:%S UTC", &parts);
    return {text.data(), size};
}

std::string until(const Trouble& trouble) {
    return trouble.detail + "; asks to wait until " + clock_in(trouble.wait);
}

// Nothing another server says could change it.
bool is_final(const Endpoint& endpoint, Why why) {
    return why == Why::Ended || why == Why::Here ||
           (endpoint.registry && (why == Why::Absent || why == Why::Login));
}

}  // namespace

Result<void> Rounds::run() {
    for (;;) {
        sort();
        troubles_.clear();
        for (std::size_t i = 0; i < endpoints_.size(); ++i) {
            auto done = ask(endpoints_[i]);
            if (done) return {};
            if (is_final(endpoints_[i], done.error().why)) {
                troubles_ = {std::move(done.error())};
                return fail(final_error());
            }
            collect(i, std::move(done.error()));
        }
        const auto time = pause();
        if (!time) return fail(final_error());
        if (!wait(*time)) return fail(Errc::Unavailable, "cancelled");
    }
}

void Rounds::collect(std::size_t endpoint, Trouble trouble) {
    const auto& host = endpoints_[endpoint].host;
    // Once the server has answered without TLS, its failed attempt with TLS is not reported.
    if (endpoint > 0 && endpoints_[endpoint - 1].host == host &&
        (trouble.why == Why::Unreached) != (troubles_.back().why == Why::Unreached)) {
        if (trouble.why == Why::Unreached) trouble = std::move(troubles_.back());
        troubles_.pop_back();
    }
    const bool has_next = endpoint + 1 < endpoints_.size() && endpoints_[endpoint + 1].host != host;
    if (has_next && trouble.why != Why::Absent) {
        errand_.asking.say(trouble.detail + "; trying " + endpoints_[endpoint + 1].host);
    }
    troubles_.push_back(std::move(trouble));
}

void Rounds::sort() {
    const auto rank = [this](const Endpoint& endpoint) {
        const bool failed = memory_.lately.left(endpoint.url()).count() > 0;
        if (endpoint.registry) return failed ? 2 : 1;
        return failed ? 3 : 0;
    };
    std::vector<std::pair<int, Endpoint>> ranked;
    for (auto& endpoint : endpoints_) {
        const int place = rank(endpoint);
        ranked.emplace_back(place, std::move(endpoint));
    }
    std::stable_sort(ranked.begin(), ranked.end(),
                     [](const auto& a, const auto& b) { return a.first < b.first; });
    endpoints_.clear();
    for (auto& [place, endpoint] : ranked) {
        endpoints_.push_back(std::move(endpoint));
    }
}

Outcome<void> Rounds::ask(const Endpoint& endpoint) {
    const auto& asking = errand_.asking;
    auto login = endpoint.registry ? asking.login : asking.mirror_login(endpoint.host);
    Conversation server{
        memory_.transfer,
        memory_.tokens,
        {endpoint, errand_.image, std::move(login), asking.wanted, asking.say, memory_.settings}};
    const auto& visit = server.visit();
    const auto advised = [&](Trouble failure) {
        failure.advice = advice_for(failure, visit, asking);
        return trouble(std::move(failure));
    };
    if (const auto left = memory_.lately.left(busy_key(visit)); left.count() > 0) {
        return advised(
            {Why::Busy, endpoint.host + ": had too many requests", left, {}, Remedy::Login});
    }
    auto done = errand_.ask(server);
    if (done) {
        memory_.lately.forget(endpoint.url());
        return done;
    }
    remember(visit, done.error());
    return advised(std::move(done.error()));
}

void Rounds::remember(const Visit& visit, const Trouble& trouble) {
    switch (trouble.why) {
        case Why::Busy:
            memory_.lately.note(busy_key(visit), trouble.wait);
            break;
        case Why::Limited:
        case Why::Unreached:
        case Why::Broken:
        case Why::Untrusted:
        case Why::Wrong:
            memory_.lately.note(visit.endpoint.url(), kFailedFor);
            break;
        case Why::Ended:
        case Why::Here:
        case Why::Absent:
        case Why::Login:
            break;
    }
}

// Registries count for each user, so a login may be tried at once.
std::string Rounds::busy_key(const Visit& visit) const {
    return visit.endpoint.url() + " " + errand_.kind +
           (visit.login ? " as " + visit.login->user : "");
}

std::optional<milliseconds> Rounds::pause() {
    if (errand_.bytes() >= bytes_ + kFurther) {
        bytes_ = errand_.bytes();
        rounds_ = 0;
    }
    const auto has = [this](Why why) {
        return std::any_of(troubles_.begin(), troubles_.end(),
                           [&](const auto& trouble) { return trouble.why == why; });
    };
    const auto doubled = std::min(memory_.settings.pause * (1 << std::min(rounds_, 10)), kPauseMax);
    // If no server can be reached, give up after half as many rounds: another node may reach one.
    rounds_ += has(Why::Broken) || has(Why::Busy) ? 1 : errand_.rounds_max / 2 + 1;
    if ((has(Why::Broken) || has(Why::Unreached)) && rounds_ < errand_.rounds_max) {
        errand_.asking.say(sum().detail + "; retrying in " +
                           std::to_string(std::chrono::ceil<seconds>(doubled).count()) + " s");
        return doubled;
    }
    if (!has(Why::Busy)) return std::nullopt;
    const auto* soonest = &troubles_.front();
    for (const auto& trouble : troubles_) {
        if (trouble.why != Why::Busy) continue;
        if (soonest->why != Why::Busy || trouble.wait < soonest->wait) soonest = &trouble;
    }
    const auto time = std::max<milliseconds>(soonest->wait, doubled);
    if (waited_ + time > errand_.asking.patience) return std::nullopt;
    waited_ += time;
    errand_.asking.say(until(*soonest));
    return time;
}

bool Rounds::wait(milliseconds time) const {
    constexpr milliseconds kAskEvery{200};
    const auto end = std::chrono::steady_clock::now() + time;
    for (;;) {
        if (!errand_.asking.wanted()) return false;
        const auto left = end - std::chrono::steady_clock::now();
        if (left.count() <= 0) return true;
        std::this_thread::sleep_for(std::min<std::chrono::nanoseconds>(left, kAskEvery));
    }
}

// One error for all servers, each named once. If any failure may pass, the whole may.
Error Rounds::sum() const {
    std::vector<std::string> texts;
    const Trouble* worst = nullptr;
    for (const auto& trouble : troubles_) {
        const auto text = trouble.why == Why::Busy ? until(trouble) : trouble.detail;
        if (std::find(texts.begin(), texts.end(), text) == texts.end()) texts.push_back(text);
        if (worst == nullptr || !may_pass(worst->why)) worst = &trouble;
    }
    Error out{worst == nullptr ? Errc::Refused : code_of(*worst), {}};
    const auto is_limit = [](const Trouble& one) {
        return one.why == Why::Busy || one.why == Why::Limited;
    };
    if (std::ranges::any_of(troubles_, is_limit)) out.cause = Cause::RateLimited;
    for (const auto& text : texts) {
        out.detail += (out.detail.empty() ? "" : "; ") + text;
    }
    return out;
}

Error Rounds::final_error() const {
    auto out = sum();
    std::string advice;
    bool out_of_reach = false;
    for (const auto& trouble : troubles_) {
        if (!trouble.advice.empty()) advice = trouble.advice;
        out_of_reach = out_of_reach || trouble.why == Why::Absent || may_pass(trouble.why);
    }
    if (advice.empty() && out_of_reach) advice = errand_.asking.last_resort;
    if (!advice.empty()) out.detail += "; " + advice;
    return out;
}

}  // namespace shoal::host::registry
