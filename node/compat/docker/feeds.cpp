#include "node/compat/docker/feeds.h"

#include "node/api/json.h"

#include <asio/post.hpp>

#include <chrono>
#include <unistd.h>

namespace shoal::host::docker {
namespace {

using nlohmann::json;

// A busy cluster changes all the time, and each snapshot costs as much as it has containers.
constexpr std::chrono::milliseconds kSnapshotPause{100};
constexpr std::chrono::seconds kChangeWait{30};

Result<json> body_of_response(const http::Response& response) {
    auto body = json::parse(response.body, nullptr, false);
    if (!body.is_object()) return fail(Errc::Malformed, "the node's response is unreadable");
    if (response.status == 200) return body;
    return fail(Errc::Unavailable, api::text_at(body["error"], "message"));
}

}  // namespace

void Feed::start(std::shared_ptr<http::BodyStream> stream) {
    stream_ = std::move(stream);
    const auto weak = weak_from_this();
    const auto closed = [weak] {
        if (const auto self = weak.lock()) self->feeds_.remove(self);
    };
    const auto drained = [weak] {
        if (const auto self = weak.lock()) self->on_drained();
    };
    stream_->watch({.closed = closed, .drained = drained});
    see(feeds_.snapshot());
}

void Feed::end() {
    stream_->finish();
    feeds_.remove(shared_from_this());
}

std::shared_ptr<const Snapshot> Feeds::snapshot() {
    if (node_.member() == nullptr) {
        snapshot_.reset();
        return std::make_shared<const Snapshot>();
    }
    const auto change = node_.changes().last(snapshot_prefixes());
    if (!snapshot_ || change != change_) {
        snapshot_ = std::make_shared<const Snapshot>(node_.member()->cluster());
        change_ = change;
    }
    return snapshot_;
}

http::Response Feeds::open(std::string content_type, std::shared_ptr<Feed> feed) {
    return http::streamed(std::move(content_type),
                          [weak = weak_from_this(),
                           opened = std::move(feed)](std::shared_ptr<http::BodyStream> stream) {
                              const auto self = weak.lock();
                              if (!self) return;
                              self->open_.insert(opened);
                              opened->start(std::move(stream));
                              if (!self->is_watching_) self->await_change();
                          });
}

void Feeds::await_change() {
    is_watching_ = !open_.empty();
    if (!is_watching_) return;
    node_.changes().await(snapshot_prefixes(), told_, kChangeWait, [weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->tell_feeds();
    });
}

void Feeds::tell_feeds() {
    pause_.set_in(kSnapshotPause, [this] { await_change(); });
    // A request may make a newer snapshot during the pause, so the feeds count for themselves.
    told_ = node_.changes().now();
    if (open_.empty()) return;
    const auto current = snapshot();
    // A feed that ends removes itself.
    for (const auto& feed : std::set{open_}) {
        feed->see(current);
    }
}

void Feeds::ask(const NodeId& node, std::string path, http::Fields query, Answered done) {
    query["node"] = to_hex(node);
    ++pending_[node];
    const auto answered = [weak = weak_from_this(), node,
                           next = std::move(done)](const http::Response& response) {
        const auto self = weak.lock();
        if (!self) return;
        --self->pending_[node];
        asio::post(self->loop_, [weak, next, body = body_of_response(response)] {
            if (!weak.expired()) next(body);
        });
    };
    // The agent asks on its own behalf: the scope of the socket has been applied already.
    ask_({.method = "GET",
          .path = std::move(path),
          .query = std::move(query),
          .peer = http::UnixPeer{::geteuid(), ::getpid()}},
         answered);
}

}  // namespace shoal::host::docker
