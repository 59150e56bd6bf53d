// The fixture of the tests of alerts.
#pragma once

#include "placement/controllers/alert_controller.h"
#include "tests/placement/lone_coordinator.h"

#include <gtest/gtest.h>

namespace shoal::placement {

using AlertKinds = std::vector<AlertKind>;

// One node with a webhook. Its notes reach its view at once, and requests get `response`.
struct Alerting : testing::Test {
    Alerting() { adds("ops", {.id = 1}); }

    void adds(const std::string& name, Webhook webhook) {
        view.webhooks[name] = std::move(webhook);
        changes.webhooks = true;
    }

    void learns(const job::Spec& spec) {
        view.see(JobChanged{spec.name, spec.template_gen, spec});
        changes.jobs.insert(spec.name);
    }

    void sees(const Claim& claim) {
        view.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim});
        changes.jobs.insert(claim.slot.job);
    }

    void meets(const NodeId& node, Standing standing, bool announced = false) {
        view.see(now, PeerChanged{node, standing, announced});
        changes.nodes = true;
    }

    void settle() {
        for (Effects out;; out.clear()) {
            const ViewChanges current = std::exchange(changes, {});
            keeper.step(current, out);
            controller.step(now, wall, current, out);
            if (out.empty()) return;
            for (const auto& published : all<PublishNote>(out)) {
                view.see(NoteSeen{kSelf, published.job, published.note});
                changes.jobs.insert(published.job);
            }
            for (const auto& send : all<SendAlert>(out)) {
                requests.push_back(send);
                changes.sent_alerts.push_back({send.request, send.name, response});
            }
        }
    }

    // Returns the kinds that are sent in that time.
    AlertKinds waits(Duration duration) {
        requests.clear();
        const Instant end = now + duration;
        for (settle(); controller.wakeup() <= end; settle()) {
            now = std::max(now + Duration{1}, controller.wakeup());
        }
        now = std::max(now, end);
        AlertKinds out;
        for (const auto& send : requests) {
            out.push_back(send.alert.kind);
        }
        return out;
    }

    View view{.self = kSelf};
    NoteKeeper keeper{view};
    AlertController controller{view, keeper};
    ViewChanges changes;
    Instant now = kMorning;
    WallTime wall{1};
    std::string response;
    std::vector<SendAlert> requests;
};

}  // namespace shoal::placement
