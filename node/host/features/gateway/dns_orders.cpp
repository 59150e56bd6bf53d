#include "node/host/features/gateway/dns_orders.h"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host::gateway {
namespace {

constexpr std::size_t kDnsTasksMax = 8;
constexpr std::int64_t kRemovalPauseMs = 5000;
constexpr std::int64_t kRemovalPeriodMs = std::int64_t{7} * 86'400'000;

}  // namespace

// The CA may ask for the same value again, so a new order waits for a removal.
bool DnsOrders::can_begin(const std::string& host) const {
    return running_.size() < kDnsTasksMax && !running_.contains(host) && !removing_.contains(host);
}

StillWanted DnsOrders::begin(const std::string& host, const std::string& attempt_tag) {
    running_[host] = std::make_shared<const std::string>(attempt_tag);
    return [weak = std::weak_ptr{running_[host]}] { return !weak.expired(); };
}

void DnsOrders::record(const CertificateOrder& order, const std::vector<std::string>& values,
                       const std::function<void(bool)>& done) {
    if (values.empty()) return done(true);
    const auto results = std::make_shared<std::vector<bool>>();
    for (const auto& value : values) {
        const PendingTxt txt{member_.cluster().self(), order.host, order.provider.name,
                             order.txt_name,           value,      member_.clock().wall()};
        // A successor that gets the same value from the CA takes the entry over.
        const auto key = kPendingTxtPrefix + value;
        write_entry(member_, key, encode_pending_txt(txt),
                    [&member = member_, key, results, count = values.size(), done] {
                        results->push_back(read_pending_txt(member.cluster()).contains(key));
                        if (results->size() == count) done(*results == std::vector(count, true));
                    });
    }
}

void DnsOrders::end(const std::string& host) {
    if (running_.erase(host) != 0) remove_unused_values();
}

void DnsOrders::cancel_outdated(
    const std::function<std::string(const std::string&)>& attempt_tag_of) {
    for (auto& [host, tag] : running_) {
        if (tag && *tag != attempt_tag_of(host)) tag.reset();
    }
}

void DnsOrders::remove_unused_values() {
    const auto& view = member_.cluster().view();
    const auto now = member_.clock().now();
    auto unused = read_pending_txt(member_.cluster());
    std::erase_if(unused, [&](const auto& item) {
        return item.second.node != view.self && view.is_present(item.second.node);
    });
    std::erase_if(next_removals_, [&](const auto& item) { return !unused.contains(item.first); });
    for (const auto& [key, txt] : unused) {
        // Any node may have the provider, so all of them try for an absent one, at different times.
        const auto spread = static_cast<std::int64_t>(random_u64() % (view.members() * 2000));
        const std::chrono::milliseconds delay{txt.node == view.self ? 0 : kRemovalPauseMs + spread};
        const bool is_due = next_removals_.try_emplace(key, now + delay).first->second <= now;
        if (!is_due || running_.contains(txt.host) || removing_.size() == kDnsTasksMax) continue;
        if (removing_.insert(txt.host).second) remove(key, txt);
    }
}

void DnsOrders::remove(const std::string& key, const PendingTxt& txt) {
    auto done = [this, key, txt](const Result<std::string>& removed) {
        const auto wall = member_.clock().wall().ms;
        const auto age = wall - std::clamp(txt.added.ms, wall - kRemovalPeriodMs, wall);
        removing_.erase(txt.host);
        next_removals_[key] =
            member_.clock().now() + std::chrono::milliseconds{kRemovalPauseMs + age / 2};
        const bool is_unchanged = read_pending_txt(member_.cluster())[key] == txt;
        if (is_unchanged && (removed || age == kRemovalPeriodMs))
            write_entry(member_, key, std::nullopt);
        if (removed) return remove_unused_values();
        spdlog::warn("gateway: cannot remove the TXT value {} of {}: {}", txt.value, txt.name,
                     removed.error().detail);
    };
    runner_.call(txt.provider, {"txt-rm", txt.name, txt.value}, std::move(done));
}

}  // namespace shoal::host::gateway
