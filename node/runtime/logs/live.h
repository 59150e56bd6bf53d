// Tells the thread of the logs which containers may still write, without a copy of all of them at
// each look. A container has a promise in the ledger until it is gone.
#pragma once

#include "node/runtime/logs/page.h"
#include "placement/model/ledger.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::logs {

struct LiveNews {
    std::optional<std::set<std::string>> jobs{};  // Without a value, the news is of all jobs.
    Containers containers{};                      // These are all that those jobs have.
};

// Returns what has changed since `position`, which begins at 0, and moves that on.
[[nodiscard]] inline LiveNews news_of(const placement::Ledger& ledger, std::uint64_t& position) {
    LiveNews out;
    const auto add = [&](const placement::Promise& promise) {
        out.containers.insert({promise.slot, promise.epoch});
        for (const auto& container : promise.spec.container.containers) {
            out.containers.insert({promise.slot, promise.epoch, container.name});
        }
    };
    if (!ledger.changed_jobs().read(position, out.jobs.emplace())) {
        out.jobs.reset();
        for (const auto& [id, promise] : ledger.all()) {
            add(promise);
        }
        return out;
    }
    for (const auto& job : *out.jobs) {
        for (const auto* promise : ledger.of_job(job)) {
            add(*promise);
        }
    }
    return out;
}

// Returns the containers that the news replaces.
inline Containers take_news(Containers& live, const LiveNews& news) {
    if (!news.jobs) return std::exchange(live, news.containers);
    Containers replaced;
    for (const auto& job : *news.jobs) {
        auto at = live.lower_bound({{job, 0}, 0});
        while (at != live.end() && at->slot.job == job) {
            replaced.insert(live.extract(at++));
        }
    }
    live.insert(news.containers.begin(), news.containers.end());
    return replaced;
}

}  // namespace shoal::host::logs
