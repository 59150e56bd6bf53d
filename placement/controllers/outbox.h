// Delivers the alerts that notes hold. Each webhook has a queue of notes and one request at a time,
// so a slow webhook delays no other, and the alerts about one subject arrive in order.
#pragma once

#include "node/base/time.h"
#include "placement/controllers/note_keeper.h"
#include "placement/model/view.h"
#include "placement/model/webhook.h"
#include "placement/rules/rank.h"

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

namespace shoal::placement {

inline constexpr Duration kAlertRetryMin = std::chrono::seconds{1};
inline constexpr Duration kAlertRetryMax = std::chrono::minutes{1};
inline constexpr Duration kAlertRetriedFor = std::chrono::hours{1};

// Whether this node raises and sends the note's alerts.
[[nodiscard]] bool is_alert_sender(const NoteKeeper& notes, const std::string& note);
[[nodiscard]] bool is_alert_sender(const NoteKeeper& notes, const std::string& note, Rank& rank);

// Returns the webhook's status if its last request has failed, and otherwise null.
[[nodiscard]] const WebhookStatus* webhook_failure(const View& view, const std::string& name);

class AlertOutbox {
public:
    // `view` and `notes` must outlive the outbox.
    AlertOutbox(const View& view, NoteKeeper& notes) : view_(view), notes_(notes) {}

    // Queues the note for the webhooks that lack one of its alerts. `repeat` also sends a heartbeat
    // if it is the note of a webhook, and otherwise renews a lasting outage at Alertmanager.
    void enqueue(const std::string& note, bool repeat, Instant now, WallTime wall);

    // Drops the queues of removed webhooks, and lets the others retry at once.
    void webhooks_changed();

    void send(Instant now, WallTime wall, Effects& out);
    void finish(const AlertSent& result, Instant now, WallTime wall, Effects& out);

    [[nodiscard]] Instant wakeup() const;

private:
    struct Item {
        Instant since{};  // when it was queued, or its previous alert was finished
        std::optional<AlertKind> repeat{};  // the first kind that still has to be repeated
    };

    struct InFlight {
        std::uint64_t request = 0;
        Alert alert{};
    };

    struct Queue {
        std::deque<std::string> order{};  // the keys of `items`
        std::map<std::string, Item> items{};
        std::optional<InFlight> in_flight{};  // for the first item
        Instant ready_at{};
        Duration pause{};  // after the last failure
    };

    [[nodiscard]] std::optional<Alert> next_alert(const std::string& name, const std::string& note,
                                                  std::optional<AlertKind> repeat,
                                                  WallTime wall) const;
    void send_next(const std::string& name, Queue& queue, Instant now, WallTime wall, Effects& out);
    void mark_told(const std::string& note, Alert alert, WebhookId webhook, Effects& out);
    void record_status(const AlertSent& result, WebhookId webhook, WallTime wall, Effects& out);

    const View& view_;
    NoteKeeper& notes_;
    std::map<std::string, Queue> queues_;  // by the name of the webhook
    std::uint64_t last_request_ = 0;
};

}  // namespace shoal::placement
