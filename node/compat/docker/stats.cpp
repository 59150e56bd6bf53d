// The resource usage of containers, from one poll for each node.
#include "node/api/endpoints/hosts.h"
#include "node/api/json.h"
#include "node/compat/docker/feeds.h"
#include "node/compat/docker/routes.h"

#include <chrono>
#include <list>
#include <tuple>
#include <utility>

namespace shoal::host::docker {

using nlohmann::json;

// Asks a node once a second, for as long as somebody listens.
class StatsPoll : public std::enable_shared_from_this<StatsPoll> {
public:
    using Key = Feeds::StatsPolls::key_type;

    struct Sample {
        WallTime at{};  // 0: there is no sample
        std::uint64_t clock_ns = 0;
        std::map<placement::ContainerId, json> usage{};
    };

    // Returns true to get the next sample, too.
    using Listener = std::function<bool(const StatsPoll&)>;

    StatsPoll(Feeds& feeds, Key key) : feeds_(feeds), key_(std::move(key)), alarm_(feeds.loop()) {}

    static void listen(Feeds& feeds, const Container& container, Listener listener) {
        const Key key{container.node->id, container.workload->stats_name};
        auto& poll = feeds.stats_polls()[key];
        if (!poll) {
            poll = std::make_shared<StatsPoll>(feeds, key);
            poll->ask();
        }
        poll->is_wanted_ = true;
        if (poll->is_asking_ || listener(*poll)) poll->listeners_.push_back(std::move(listener));
    }

    [[nodiscard]] const Sample& latest() const { return latest_; }

    [[nodiscard]] const Sample& previous() const { return previous_; }

    // Why there is no latest sample.
    [[nodiscard]] const std::string& failure() const { return failure_; }

private:
    void ask() {
        is_asking_ = true;
        const auto next = std::chrono::steady_clock::now() + std::chrono::seconds{1};
        http::Fields query;
        if (!key_.second.empty()) query["container"] = key_.second;
        feeds_.ask(key_.first, api::kShowStats.path, std::move(query),
                   [weak = weak_from_this(), next](const Result<json>& body) {
                       const auto self = weak.lock();
                       if (!self) return;
                       self->alarm_.set_at(next, [poll = self.get()] { poll->tick(); });
                       self->on_sample(body);
                   });
    }

    void tick() {
        const auto held = shared_from_this();
        if (std::exchange(is_wanted_, false) || !listeners_.empty()) return ask();
        feeds_.stats_polls().erase(key_);
    }

    void on_sample(const Result<json>& body) {
        is_asking_ = false;
        previous_ = std::exchange(latest_, {});
        failure_ = body ? "" : body.error().detail;
        if (body) {
            latest_ = {.at = feeds_.now(), .clock_ns = api::count_at(*body, "at_ns")};
            for (const auto& one : api::items_at(*body, "containers")) {
                const auto index = static_cast<std::uint32_t>(api::count_at(one, "index"));
                latest_.usage[{{api::text_at(one, "job"), index}, api::count_at(one, "epoch")}] =
                    one;
            }
        }
        listeners_.remove_if([this](const Listener& listener) { return !listener(*this); });
    }

    Feeds& feeds_;
    Key key_;
    Alarm alarm_;
    std::list<Listener> listeners_;
    Sample latest_;
    Sample previous_;
    std::string failure_;
    bool is_asking_ = false;
    bool is_wanted_ = false;  // a client has come since the last tick
};

namespace {

// A container that does not run has no usage, and gets zeros as from Docker.
json usage_in(const StatsPoll::Sample& sample, const Container& container) {
    const auto found = sample.usage.find({container.claim.slot, container.claim.epoch});
    return found == sample.usage.end() ? json{} : found->second;
}

json cpu_stats(const StatsPoll::Sample& sample, const Container& container) {
    const auto usage = usage_in(sample, container);
    const std::uint64_t cores =
        std::max(1U, (container.node->facts.capacity.cpu_milli + 999) / 1000);
    return {{"cpu_usage", {{"total_usage", api::count_at(usage, "cpu_ns")}}},
            {"system_cpu_usage", usage.is_null() ? 0 : sample.clock_ns * cores},
            {"online_cpus", cores}};
}

std::string stats_line(const StatsPoll& poll, const Container& container) {
    const auto usage = usage_in(poll.latest(), container);
    const auto limit = api::count_at(usage, "memory_limit_bytes");
    const json disk = {{{"op", "read"}, {"value", api::count_at(usage, "read_bytes")}},
                       {{"op", "write"}, {"value", api::count_at(usage, "written_bytes")}}};
    const json stats = {
        {"id", container.id},
        {"name", "/" + container.names.front()},
        {"read", docker_time(poll.latest().at)},
        {"preread", docker_time(poll.previous().at)},
        {"cpu_stats", cpu_stats(poll.latest(), container)},
        {"precpu_stats", cpu_stats(poll.previous(), container)},
        {"memory_stats",
         {{"usage", api::count_at(usage, "memory_bytes")},
          {"limit", limit != 0 ? limit : container.node->facts.capacity.memory_bytes},
          {"stats", json::object()}}},
        {"pids_stats", {{"current", api::count_at(usage, "processes")}}},
        {"networks",
         {{"eth0",
           {{"rx_bytes", api::count_at(usage, "received_bytes")},
            {"tx_bytes", api::count_at(usage, "sent_bytes")}}}}},
        {"blkio_stats", {{"io_service_bytes_recursive", disk}}}};
    return to_json_text(stats) + "\n";
}

class StatsFeed : public Feed {
public:
    StatsFeed(const Query& query, Container container)
        : Feed(query.feeds), scope_(query.scope), container_(std::move(container)) {}

    void see(const std::shared_ptr<const Snapshot>& snapshot) override {
        if (snapshot->container(scope_, container_.id) == nullptr) return end();
        if (std::exchange(is_listening_, true)) return;
        StatsPoll::listen(feeds(), container_,
                          [this, weak = weak_from_this()](const StatsPoll& poll) {
                              if (weak.expired()) return false;
                              if (poll.latest().at.ms != 0)
                                  stream().send(stats_line(poll, container_));
                              return true;
                          });
    }

private:
    Scope scope_;
    Container container_;
    bool is_listening_ = false;
};

}  // namespace

void stream_stats(const Query& query) {
    const auto* container = find_container(query);
    if (container == nullptr) return;
    const bool is_one_shot = query.flag("one-shot");
    if (query.flag("stream", true)) {
        if (is_one_shot) return query.refuse(400, "one-shot requires stream=false");
        return query.respond(
            query.feeds.open("application/json", std::make_shared<StatsFeed>(query, *container)));
    }
    StatsPoll::listen(query.feeds, *container,
                      [own = *container, is_one_shot, respond = query.respond](const auto& poll) {
                          if (poll.latest().at.ms == 0) {
                              respond(error_response(503, poll.failure()));
                              return false;
                          }
                          // The share of a core follows from two samples.
                          if (!is_one_shot && poll.previous().at.ms == 0) return true;
                          respond({.body = stats_line(poll, own)});
                          return false;
                      });
}

}  // namespace shoal::host::docker
