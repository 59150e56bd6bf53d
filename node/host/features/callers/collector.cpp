#include "node/host/features/callers/collector.h"

#include "node/agent/facts.h"
#include "node/host/core/service_watch.h"
#include "node/network/netlink/files.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace shoal::host::callers {
namespace {

// Another job does not get the address of a replica so soon.
constexpr std::chrono::seconds kReadAfterChange{5};
// A request makes the kernel list all its flows, so many requests share a reading.
constexpr std::chrono::milliseconds kReadingPause{200};

}  // namespace

std::int64_t milliseconds_since_boot() {
    const auto time = std::chrono::steady_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

Collector::Collector(asio::io_context& loop, const Member& member, std::string file)
    : member_(member),
      file_(std::move(file)),
      book_(service_sources(member.cluster())),
      alarm_(loop) {
    read_by(std::chrono::steady_clock::now());
}

Collector::~Collector() {
    for (const auto* requests : {&served_, &waiting_}) {
        for (const Done& done : *requests) {
            contain("refusing a request", [&] { done(fail(Errc::Unavailable, "it is stopping")); });
        }
    }
}

void Collector::see(const store::FactChanged& change) {
    const std::string_view key = change.key;
    const bool is_address = key.starts_with(agent::kNetworkPrefix);
    if (!is_address && !key.starts_with(agent::kClaimPrefix)) return;
    if (member_.sight().network == nullptr) return;
    read_by(std::chrono::steady_clock::now() + kReadAfterChange);
    // A task can make its calls and end before the next reading.
    const ClusterView& cluster = member_.cluster();
    if (!is_address || change.origin != cluster.self()) return;
    if (const auto claim = placement::parse_claim_key(key.substr(agent::kNetworkPrefix.size()))) {
        book_.add_container({agent::container_address(cluster.store(), change.origin, change.origin,
                                                      {claim->slot, claim->epoch})},
                            claim->slot.job);
    }
}

void Collector::request(Done done) {
    waiting_.push_back(std::move(done));
    read_by(read_at_ + kReadingPause);
}

void Collector::read_by(Time time) {
    if (due_ && *due_ <= time) return;
    due_ = time;
    if (!is_reading_) alarm_.set_at(time, [this] { read(); });
}

void Collector::read() {
    due_.reset();
    is_reading_ = true;
    served_ = std::exchange(waiting_, {});
    Runtime* runtime = member_.runtime();
    if (runtime == nullptr) return finish_reading(fail(Errc::Refused, "it runs no containers"));
    runtime->read_connections(!served_.empty(), [weak = weak_from_this()](const auto& record) {
        if (const auto self = weak.lock()) self->finish_reading(record);
    });
}

void Collector::finish_reading(const Result<network::ConnectionRecord>& record) {
    is_reading_ = false;
    read_at_ = std::chrono::steady_clock::now();
    if (due_) alarm_.set_at(std::max(*due_, read_at_ + kReadingPause), [this] { read(); });
    Result<const CallLog*> result =
        record.transform([](const auto&) -> const CallLog* { return {}; });
    if (record) {
        if (!log_) log_ = CallLog::parse(network::read_file(file_).value_or(""));
        AddressBook present{service_sources(member_.cluster())};
        log_->add(*record, milliseconds_since_boot(), present, book_);
        book_ = std::move(present);
        if (const auto kept = network::replace_file(file_, log_->to_text()); !kept)
            spdlog::debug("callers: {}", kept.error().detail);
        result = &*log_;
    }
    for (const Done& done : std::exchange(served_, {})) {
        done(result);
    }
}

}  // namespace shoal::host::callers
