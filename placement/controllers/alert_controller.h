// The controller that raises alerts about jobs and nodes, and has them delivered to webhooks. While
// the cluster has no webhook, it keeps no state and needs no wakeup.
#pragma once

#include "placement/controllers/alert_conditions.h"
#include "placement/controllers/controller.h"
#include "placement/controllers/note_keeper.h"
#include "placement/controllers/outbox.h"
#include "placement/model/agenda.h"
#include "placement/model/view.h"
#include "placement/rules/rank.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string>

namespace shoal::placement {

// Alertmanager resolves an alert that is not sent again.
inline constexpr Duration kAlertRenewedEvery = std::chrono::minutes{1};

class AlertController final : public Controller {
public:
    // `view` and `notes` must outlive the controller.
    AlertController(const View& view, NoteKeeper& notes)
        : view_(view), notes_(notes), outbox_(view, notes) {}

    void step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) override;

    [[nodiscard]] Instant wakeup() const override {
        return std::min(watches_.next(), outbox_.wakeup());
    }

private:
    struct VolumeWatch {
        OutageMonitor monitor{};
        DisputeDamper damper{};
    };

    using Readings = std::map<AlertKind, OutageReading>;  // by the kind of outage

    // Every node watches every subject, so a successor knows how long an outage has lasted.
    struct Watch {
        Rank rank{};
        OutageMonitor monitor{};
        DisputeDamper damper{};
        std::map<AlertKind, VolumeWatch> volumes{};  // only those that have had a problem
        VolumeWatch certificates{};
        std::optional<Instant> repeated{};  // the last heartbeat or renewal by this node
        Instant next = kNever;

        [[nodiscard]] Instant due() const { return next; }
    };

    void watch_everything(Instant now);
    void check(const std::string& note, Instant now, Effects& out);
    [[nodiscard]] Readings read(const std::string& note, Watch& watch, Instant now) const;
    [[nodiscard]] Readings read_address(const std::string& name, Watch& watch, Instant now) const;
    void read_disks(const NodeId& node, Watch& watch, Instant now, Readings& out) const;
    void read_volumes(const job::Spec& spec, Watch& watch, Instant now, Readings& out) const;
    void read_certificates(const job::Spec& spec, Watch& watch, Instant now, Readings& out) const;
    void read_export(const NodeId& node, Watch& watch, Instant now, Readings& out) const;
    [[nodiscard]] Duration repeat_interval(const std::string& note, bool is_down) const;
    void raise_outage(const std::string& note, AlertKind kind, const OutageReading& reading,
                      Effects& out);
    void raise_recovery(const std::string& note, AlertKind kind, const OutageReading& reading,
                        Effects& out);
    void raise_incidents(const job::Spec& spec, Effects& out);
    void raise_outdated(const std::string& job, const std::string& message, Effects& out);
    void record(const std::string& note, Alert alert, Effects& out);

    const View& view_;
    NoteKeeper& notes_;
    Agenda<std::string, Watch> watches_;  // by the name of the subject's note
    AlertOutbox outbox_;
    WallTime wall_{};
};

}  // namespace shoal::placement
