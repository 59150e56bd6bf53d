// The responses that go on, such as events and logs, and what they share. Without one, there is no
// timer and no request to another node.
#pragma once

#include "node/compat/docker/snapshot.h"
#include "node/platform/http/body_stream.h"
#include "node/platform/sys/alarm.h"

#include <asio/io_context.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::docker {

class Feeds;
class StatsPoll;

// Feeds owns it until it ends or its client hangs up. All its callbacks hold it weakly.
class Feed : public std::enable_shared_from_this<Feed> {
public:
    explicit Feed(Feeds& feeds) : feeds_(feeds) {}

    virtual ~Feed() = default;
    Feed(const Feed&) = delete;
    Feed& operator=(const Feed&) = delete;

    void start(std::shared_ptr<http::BodyStream> stream);

    // Is called at the start, and whenever the cluster may have changed.
    virtual void see(const std::shared_ptr<const Snapshot>& snapshot) = 0;

protected:
    virtual void on_drained() {}

    [[nodiscard]] Feeds& feeds() const { return feeds_; }

    [[nodiscard]] http::BodyStream& stream() const { return *stream_; }

    // Completes the response. The caller must hold the feed.
    void end();

private:
    Feeds& feeds_;
    std::shared_ptr<http::BodyStream> stream_;
};

class Feeds : public std::enable_shared_from_this<Feeds> {
public:
    using Answered = std::function<void(const Result<nlohmann::json>&)>;

    Feeds(asio::io_context& loop, Node& node, Ask ask)
        : loop_(loop), node_(node), ask_(std::move(ask)), pause_(loop) {}

    [[nodiscard]] asio::io_context& loop() const { return loop_; }

    [[nodiscard]] WallTime now() const { return node_.clock().wall(); }

    // It is made once for each change, and is empty while the node is in no cluster.
    [[nodiscard]] std::shared_ptr<const Snapshot> snapshot();

    // Returns the response that starts the feed.
    [[nodiscard]] http::Response open(std::string content_type, std::shared_ptr<Feed> feed);

    void remove(const std::shared_ptr<Feed>& feed) { open_.erase(feed); }

    // Sends a GET to shoal's own API on that node. `done` gets an object, later, and only if this
    // object still exists.
    void ask(const NodeId& node, std::string path, http::Fields query, Answered done);

    // The number of requests to that node that have no response yet.
    [[nodiscard]] std::size_t pending(const NodeId& node) { return pending_[node]; }

    // The polls of stats.cpp, by node and by the name of a pod's container.
    using StatsPolls = std::map<std::pair<NodeId, std::string>, std::shared_ptr<StatsPoll>>;

    [[nodiscard]] StatsPolls& stats_polls() { return stats_polls_; }

private:
    void await_change();
    void tell_feeds();

    asio::io_context& loop_;
    Node& node_;
    Ask ask_;
    std::uint64_t change_ = 0;  // the last one that the snapshot has
    std::shared_ptr<const Snapshot> snapshot_;
    std::set<std::shared_ptr<Feed>> open_;
    std::uint64_t told_ = 0;  // the last change that the feeds have seen
    bool is_watching_ = false;
    Alarm pause_;
    std::map<NodeId, std::size_t> pending_;
    StatsPolls stats_polls_;
};

}  // namespace shoal::host::docker
