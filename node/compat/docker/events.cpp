// Events are the difference between two snapshots.
#include "node/compat/docker/exit_code.h"
#include "node/compat/docker/feeds.h"
#include "node/compat/docker/routes.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

namespace shoal::host::docker {
namespace {

using nlohmann::json;

// The container has started and ended between two snapshots. `before` may be null.
bool has_run_between(const Container* before, const Container& after) {
    if (after.is_running() || after.state == "created" || has_failed_to_start(after)) return false;
    if (before == nullptr || before->state == "created") return true;
    return !before->is_running() && after.claim.restarts > before->claim.restarts;
}

// Either container may be null. Each list has the order in which Docker reports the actions.
std::vector<std::string> actions_between(const Container* before, const Container* after) {
    const bool was_running = before != nullptr && before->is_running();
    if (after == nullptr) {
        if (was_running) return {"die", "destroy"};
        return {"destroy"};
    }
    std::vector<std::string> out;
    if (before == nullptr) out.emplace_back("create");
    const bool has_restarted = before != nullptr && after->claim.restarts > before->claim.restarts;
    const bool has_run_unseen = has_run_between(before, *after);
    const bool runs_on = was_running && after->is_running() && !has_restarted;
    if (has_run_unseen) out.emplace_back("start");
    if (has_run_unseen || (was_running && !runs_on)) out.emplace_back("die");
    if (!after->is_running()) return out;
    if (!runs_on) out.emplace_back("start");
    if (runs_on ? after->health != before->health : after->shown_health() == "healthy") {
        out.push_back("health_status: " + std::string{after->health});
    }
    return out;
}

class EventFeed : public Feed {
public:
    EventFeed(const Query& query, std::optional<WallTime> since, std::optional<WallTime> until)
        : Feed(query.feeds),
          scope_(query.scope),
          filters_(query.filters),
          since_(since),
          until_(until),
          seen_(query.snapshot),
          alarm_(query.feeds.loop()) {}

    void see(const std::shared_ptr<const Snapshot>& snapshot) override {
        const auto now = feeds().now();
        if (until_ && now >= *until_) return end();
        if (until_) {
            constexpr std::uint64_t kLongestMs = 3'600'000;
            alarm_.set_in(time_until(*until_, now, kLongestMs),
                          [this] { shared_from_this()->see(feeds().snapshot()); });
        }
        const auto before = std::exchange(seen_, snapshot);
        if (before == snapshot || (since_ && now < *since_)) return;
        stream().send(events_between(*before, *snapshot));
    }

private:
    // The attempts of a replica share a name, so for clients that go by names, deaths come first,
    // then removals, and then starts.
    [[nodiscard]] std::string events_between(const Snapshot& before, const Snapshot& after) const {
        std::string deaths;
        std::string removals;
        std::string others;
        for (const auto* gone : before.containers(scope_)) {
            if (after.container(scope_, gone->id) != nullptr) continue;
            add_events(removals, *gone, actions_between(gone, nullptr));
        }
        auto oldest_first = after.containers(scope_);
        std::ranges::reverse(oldest_first);
        for (const auto* one : oldest_first) {
            const auto* earlier = before.container(scope_, one->id);
            add_events(earlier != nullptr && !one->is_running() ? deaths : others, *one,
                       actions_between(earlier, one));
        }
        return deaths + removals + others;
    }

    [[nodiscard]] bool accepts(const Container& container, const Labels& labels) const {
        const auto& image = container.spec().container.image;
        const auto is_image = [&](const std::string& wanted) {
            return image == wanted || image.starts_with(wanted + ":") ||
                   image.starts_with(wanted + "@");
        };
        const auto is_named = [&](const std::string& name) {
            return filters_.accept_object("container", name, container.id);
        };
        return filters_.accept("type", "container") && filters_.accept("scope", "local") &&
               filters_.accept_if("image", is_image) && filters_.accept_labels(labels) &&
               std::ranges::any_of(container.names, is_named);
    }

    void add_events(std::string& lines, const Container& container,
                    const std::vector<std::string>& actions) const {
        if (actions.empty()) return;
        auto labels = labels_of(container);
        const auto& image = container.spec().container.image;
        labels["name"] = container.names.front();
        labels["image"] = image;
        if (!accepts(container, labels)) return;
        const auto now = feeds().now();
        for (const auto& action : actions) {
            if (!filters_.accept("event", action) &&
                !filters_.accept("event", action.substr(0, action.find(':')))) {
                continue;
            }
            json attributes = labels;
            if (action == "die") attributes["exitCode"] = std::to_string(last_exit_code(container));
            lines += to_json_text({{"Type", "container"},
                                   {"Action", action},
                                   {"Actor", {{"ID", container.id}, {"Attributes", attributes}}},
                                   {"scope", "local"},
                                   {"time", now.ms / 1000},
                                   {"timeNano", now.ms * 1'000'000},
                                   {"status", action},
                                   {"id", container.id},
                                   {"from", image}});
            lines += '\n';
        }
    }

    Scope scope_;
    Filters filters_;
    std::optional<WallTime> since_;
    std::optional<WallTime> until_;
    std::shared_ptr<const Snapshot> seen_;
    Alarm alarm_;
};

}  // namespace

void stream_events(const Query& query) {
    const auto since = query.time("since");
    if (!since) return query.refuse(400, since.error().detail);
    const auto until = query.time("until");
    if (!until) return query.refuse(400, until.error().detail);
    query.respond(
        query.feeds.open("application/json", std::make_shared<EventFeed>(query, *since, *until)));
}

}  // namespace shoal::host::docker
