// How a machine's journal keeps the promises of node/base/journal.h on its simulated disk.
#include "chaos/cluster.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

constexpr Duration kBacklogRetry = std::chrono::seconds{1};

}  // namespace

void Cluster::persist(Machine& m, const agent::Persist& effect) {
    if (!effect.sync) {
        if (!options_.keeps_rows) return;
        const bool owed = m.disk.owes();
        m.disk.write_or_owe(effect.batch);
        if (m.disk.owes() && !owed) write_backlog_later(m.host, m.instance);
        return;
    }
    const auto spread =
        static_cast<std::uint64_t>((options_.sync_max - options_.sync_min).count()) + 1;
    const auto wait =
        options_.sync_min + Duration{static_cast<Duration::rep>(random_.below(spread))};
    // Batches become durable, and are answered, in the order they were asked for.
    m.synced_until = std::max(now_ + wait, m.synced_until + Duration{1});
    if (m.disk.full()) {
        schedule(m.synced_until,
                 ForNode{m.host, m.instance, agent::PersistFailed{effect.token, "no space left"}});
    } else {
        const auto number = options_.keeps_rows ? m.disk.write(effect.batch) : m.disk.write({});
        schedule(m.synced_until, Synced{m.host, m.instance, number, effect.token});
    }
}

// Unless something is written before and takes it along. It dies with the process.
void Cluster::write_backlog_later(Host host, std::uint64_t instance) {
    at(now_ + kBacklogRetry, [this, host, instance] {
        Machine& m = machine(host);
        if (m.instance != instance || !m.disk.owes()) return;
        m.disk.write_or_owe({});
        if (m.disk.owes()) write_backlog_later(host, instance);
    });
}

}  // namespace shoal::chaos
