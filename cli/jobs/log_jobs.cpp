#include "cli/jobs/log_jobs.h"

#include <algorithm>
#include <utility>

namespace shoal::cli {

LogJobs::LogJobs(Context& context, const std::vector<LogWish>& wishes, Until until) {
    for (const auto& wish : wishes) {
        auto one = wish;
        one.tells_who_is_away = sources_.empty();  // once is enough
        sources_.push_back({wish, LogNodes{context, std::move(one), until}});
    }
}

Outcome<void> LogJobs::discover() {
    for (auto& source : sources_) {
        if (auto found = source.nodes.discover(); !found) return found;
    }
    return {};
}

// With several jobs no node is left waiting for something new: the other jobs would be asked late.
void LogJobs::ask_all(std::chrono::milliseconds wait) {
    const auto patience = sources_.size() == 1 ? wait : std::chrono::milliseconds{0};
    for (auto& source : sources_) {
        source.nodes.ask_all(patience);
    }
}

bool LogJobs::has_waited() const {
    return sources_.size() == 1 && sources_.front().nodes.has_waited();
}

std::optional<LogLine> LogJobs::take() {
    Source* first = nullptr;
    for (auto& source : sources_) {
        if (!source.next) source.next = source.nodes.take();
        if (!source.next) continue;
        if (first == nullptr || source.next->at < first->next->at) first = &source;
    }
    return first == nullptr ? std::nullopt : std::exchange(first->next, std::nullopt);
}

bool LogJobs::misses_a_node() const {
    return std::any_of(sources_.begin(), sources_.end(),
                       [](const Source& source) { return source.nodes.misses_a_node(); });
}

std::optional<Failure> LogJobs::denial() const {
    for (const auto& source : sources_) {
        if (source.nodes.denial()) return source.nodes.denial();
    }
    return std::nullopt;
}

bool LogJobs::anything_of(const std::string& job, std::optional<std::uint64_t> slot) const {
    return std::any_of(sources_.begin(), sources_.end(), [&](const Source& source) {
        const auto& wish = source.wish;
        return wish.job == job && (!wish.slot || wish.slot == slot) && source.nodes.anything();
    });
}

}  // namespace shoal::cli
