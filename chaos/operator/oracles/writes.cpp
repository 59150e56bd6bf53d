// This oracle checks "No silent rollback" of docs/guarantees.md#data, and "Bounded loss" and "Clean
// reboots" of docs/guarantees.md#takeovers: each write that a starting replica lacks needs a
// reason.
#include "chaos/operator/oracles/oracle.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr Duration kMaxLoss = 5min;

class WritesOracle final : public Oracle {
public:
    WritesOracle(const Evidence& evidence, const VolumeOracle& contents)
        : Oracle{"writes", evidence}, contents_(contents) {}

    // The replicas write until the restored copy replaces their data.
    void accepted(const Action& action) override {
        if (action.verb == Verb::Restore)
            restored_[volume_of(declared().job(action.subject).file)] = now() + 1min;
    }

    void every_second() override {
        if (!world().is_whole(30s)) return;
        for (const Outage& outage : world().outages()) {
            met_.try_emplace(outage.began, now());
        }
    }

    void container_runs(Instant /*now*/, const Machine& m,
                        const placement::ContainerId& id) override {
        for (const job::VolumeId& volume : m.containers.at(id).volumes) {
            const auto written = contents_.origins(volume);
            if (!written.empty() && written.back().host != m.host) note_demand();
            for (const WriteOrigin& write : written) {
                if (has_write(world().files(m.host).volumes, volume, write.number) ||
                    has_reason(volume, write))
                    continue;
                const auto age = std::chrono::duration_cast<std::chrono::seconds>(now() - write.at);
                return fail(to_string(id.slot) + " starts on " + m.facts.name +
                            " without a write that it made on " + world().name(write.host) + " " +
                            std::to_string(age.count()) + " s ago");
            }
        }
    }

private:
    static bool has_write(const Directories& directories, const job::VolumeId& volume,
                          std::uint32_t number) {
        const auto found = directories.find(volume);
        return found != directories.end() && std::ranges::binary_search(found->second, number);
    }

    [[nodiscard]] bool has_reason(const job::VolumeId& volume, const WriteOrigin& write) const {
        // The operator has given it up (docs/reference/backup.md#restore-a-volume,
        // docs/reference/nodes.md#forget-a-node).
        const auto restored = restored_.find(volume);
        if (restored != restored_.end() && write.at <= restored->second) return true;
        if (world().machine(write.host).lost) return true;
        return std::ranges::any_of(world().outages(), [&](const Outage& outage) {
            return explains(outage, volume, write);
        });
    }

    [[nodiscard]] bool explains(const Outage& outage, const job::VolumeId& volume,
                                const WriteOrigin& write) const {
        if (outage.cause == Verb::Cut) {
            // Both sides may write until they meet (docs/reference/standbys.md#kept-copies).
            const auto met = met_.find(outage.began);
            return write.at >= outage.began - kMaxLoss &&
                   (met == met_.end() || write.at <= met->second) && exists(volume, write);
        }
        if (outage.host != write.host || write.at > outage.began ||
            write.at < outage.began - kMaxLoss)
            return false;
        // A standby waits for a node that has shut down
        // (docs/reference/standbys.md#automatic-takeover).
        return outage.cause == Verb::PowerOff ||
               std::min(outage.ended, now()) >= outage.began + 10min;
    }

    [[nodiscard]] bool exists(const job::VolumeId& volume, const WriteOrigin& write) const {
        for (Host host = 0; host < world().sequence().nodes.size(); ++host) {
            const HostFiles& files = world().files(host);
            const auto is_in_copy = [&](const auto& copy) {
                return has_write(copy.second.directories, volume, write.number);
            };
            if (has_write(files.volumes, volume, write.number) ||
                std::ranges::any_of(files.copies, is_in_copy))
                return true;
        }
        return false;
    }

    const VolumeOracle& contents_;
    std::map<job::VolumeId, Instant> restored_;
    std::map<Instant, Instant> met_;  // when all members were together again, by an outage's start
};

}  // namespace

std::unique_ptr<Oracle> make_writes(const Evidence& evidence, const VolumeOracle& contents) {
    return std::make_unique<WritesOracle>(evidence, contents);
}

}  // namespace shoal::chaos::ops
