#include "placement/controllers/outbox.h"

#include "node/base/mutant.h"
#include "placement/controllers/alert_conditions.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace shoal::placement {
namespace {

// The host answers much sooner. If its answer is lost, the request is repeated after this time.
constexpr Duration kAlertAnswerMax = std::chrono::seconds{30};
// A node that is cut off from the webhook too reaches it again a moment before it has rejoined.
// Frequent retries would then report the other nodes as down.
constexpr Duration kMinorityRetryAfter = std::chrono::minutes{5};

bool lists_webhook(const std::vector<WebhookId>& ids, WebhookId id) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
}

// Whether the alert reports an outage from which the subject has not recovered.
bool is_lasting_outage(const Note& note, const Alert& alert) {
    const Alert* newest = newest_alert(note.alerts, alert.kind);
    return is_outage(alert.kind) && newest != nullptr && newest->number == alert.number;
}

// A node that was cut off has taken all others for lost. Nobody sends that after the partition,
// unless the majority raises the alert again.
bool is_outdated_outage(const View& view, const Alert& alert) {
    return is_outage(alert.kind) && alert.is_from_minority() && !is_in_minority(view);
}

// Whether the record from the other side of a network partition has disproved an alert about a run.
bool is_disproved_run_alert(const Note& note, const Alert& alert) {
    if (SHOAL_MUTANT(MinorityMissesRuns)) return false;
    return std::any_of(note.runs.begin(), note.runs.end(), [&](const RunRecord& run) {
        if (static_cast<std::uint64_t>(run.time_ms) != alert.number) return false;
        if (alert.kind == AlertKind::RunMissed) {
            // The alert about a blocked schedule names the run that is in progress.
            return run.state != RunState::Missed && run.state != RunState::Running;
        }
        return alert.kind == AlertKind::RunFailed && has_succeeded(run);
    });
}

}  // namespace

bool is_alert_sender(const NoteKeeper& notes, const std::string& note) {
    Rank rank;
    return is_alert_sender(notes, note, rank);
}

bool is_alert_sender(const NoteKeeper& notes, const std::string& note, Rank& rank) {
    return notes.is_author(note, rank) || SHOAL_MUTANT(EveryRankTells);
}

const WebhookStatus* webhook_failure(const View& view, const std::string& name) {
    const auto webhook = view.webhooks.find(name);
    if (webhook == view.webhooks.end()) return nullptr;
    const WebhookStatus& status = view.notes.joined(webhook_note(name)).webhook;
    return status.webhook == webhook->second.id && !status.error.empty() ? &status : nullptr;
}

std::optional<Alert> AlertOutbox::next_alert(const std::string& name, const std::string& note,
                                             std::optional<AlertKind> repeat, WallTime wall) const {
    const Webhook& webhook = view_.webhooks.at(name);
    if (const auto owner = webhook_of_note(note)) {
        if (*owner != name || !repeat || webhook.heartbeat_ms == 0 ||
            !is_alert_sender(notes_, note)) {
            return std::nullopt;
        }
        Alert heartbeat = new_alert(view_, AlertKind::Heartbeat, "the cluster is running", wall);
        heartbeat.number = static_cast<std::uint64_t>(wall.ms);
        return heartbeat;
    }
    if (!view_.has_subject(note)) return std::nullopt;
    const bool renews = repeat && webhook.format == WebhookFormat::Alertmanager;
    const Note latest = notes_.latest(note);
    for (const Alert& alert : latest.alerts) {
        if (!lists_webhook(alert.webhooks, webhook.id) || !webhook.subscribes(alert.kind)) continue;
        const bool is_due = !lists_webhook(alert.told, webhook.id) ||
                            (renews && alert.kind >= *repeat && is_lasting_outage(latest, alert));
        if (is_due && !is_outdated_outage(view_, alert) && !is_disproved_run_alert(latest, alert) &&
            is_alert_sender(notes_, note)) {
            return alert;
        }
    }
    return std::nullopt;
}

void AlertOutbox::enqueue(const std::string& note, bool repeat, Instant now, WallTime wall) {
    const auto first = repeat ? std::optional{AlertKind::JobDown} : std::nullopt;
    for (const auto& [name, webhook] : view_.webhooks) {
        if (!next_alert(name, note, first, wall)) continue;
        Queue& queue = queues_[name];
        const auto [item, is_new] = queue.items.try_emplace(note, Item{now});
        if (is_new) queue.order.push_back(note);
        if (repeat) item->second.repeat = first;
    }
}

void AlertOutbox::webhooks_changed() {
    std::erase_if(queues_, [&](const auto& one) { return !view_.webhooks.contains(one.first); });
    for (auto& [name, queue] : queues_) {
        queue.pause = {};
        if (!queue.in_flight) queue.ready_at = {};
    }
}

void AlertOutbox::send(Instant now, WallTime wall, Effects& out) {
    for (auto& [name, queue] : queues_) {
        const bool has_minority_pause = !queue.in_flight && queue.ready_at > now + kAlertRetryMax;
        if (has_minority_pause && !is_in_minority(view_)) queue.ready_at = now;
    }
    if (wakeup() > now) return;
    for (auto& [name, queue] : queues_) {
        if (queue.ready_at <= now) send_next(name, queue, now, wall, out);
    }
}

void AlertOutbox::send_next(const std::string& name, Queue& queue, Instant now, WallTime wall,
                            Effects& out) {
    queue.in_flight.reset();
    for (; !queue.order.empty(); queue.order.pop_front()) {
        const std::string& note = queue.order.front();
        const auto alert = next_alert(name, note, queue.items.at(note).repeat, wall);
        if (!alert) {
            queue.items.erase(note);
            continue;
        }
        queue.in_flight = InFlight{++last_request_, *alert};
        queue.ready_at = now + kAlertAnswerMax;
        const auto node = node_of_note(note);
        out.push_back(SendAlert{
            .request = last_request_,
            .name = name,
            .webhook = view_.webhooks.at(name),
            .id = alert_id(note, *alert),
            .subject = node ? view_.name_of(*node)
                            : webhook_of_note(note).value_or(address_of_note(note).value_or(note)),
            .alert = *alert});
        return;
    }
}

void AlertOutbox::finish(const AlertSent& result, Instant now, WallTime wall, Effects& out) {
    const auto webhook = view_.webhooks.find(result.name);
    if (webhook == view_.webhooks.end()) return;
    record_status(result, webhook->second.id, wall, out);
    Queue& queue = queues_[result.name];
    if (!queue.in_flight || queue.in_flight->request != result.request) return;
    Alert alert = std::move(queue.in_flight->alert);
    queue.in_flight.reset();
    const std::string note = queue.order.front();
    Item& item = queue.items.at(note);
    const bool delivered = result.error.empty();
    const bool has_expired =
        now - item.since >= kAlertRetriedFor && !is_lasting_outage(notes_.latest(note), alert);
    if (delivered || has_expired || SHOAL_MUTANT(FailureCountsAsTold)) {
        // A job can have several outages at once, and each of them is renewed.
        const bool renews_more = item.repeat && alert.kind != AlertKind::Heartbeat;
        item = Item{now};
        if (renews_more) item.repeat = recovery_of(series_of(alert.kind));
        mark_told(note, std::move(alert), webhook->second.id, out);
    }
    queue.pause =
        delivered ? Duration{} : std::clamp(queue.pause * 2, kAlertRetryMin, kAlertRetryMax);
    queue.ready_at = now + queue.pause;
    if (delivered) return;
    if (is_in_minority(view_)) queue.ready_at = now + kMinorityRetryAfter;
    // The webhook may reject only this alert, so the other subjects go first.
    queue.order.pop_front();
    queue.order.push_back(note);
}

void AlertOutbox::mark_told(const std::string& note, Alert alert, WebhookId webhook, Effects& out) {
    if (alert.kind == AlertKind::Heartbeat || !view_.has_subject(note)) return;
    alert.told.push_back(webhook);
    Note addition;
    addition.alerts.push_back(std::move(alert));
    notes_.add(note, addition, out);
}

void AlertOutbox::record_status(const AlertSent& result, WebhookId webhook, WallTime wall,
                                Effects& out) {
    const std::string note = webhook_note(result.name);
    const WebhookStatus known = notes_.latest(note).webhook;
    const bool was_failing = known.webhook == webhook && !known.error.empty();
    if (was_failing ? result.error == known.error : result.error.empty()) return;
    Note addition;
    addition.webhook = {.number = known.number + 1,
                        .webhook = webhook,
                        .error = result.error.substr(0, kAlertMessageMax),
                        .node = view_.name_of(view_.self),
                        .since = was_failing ? known.since : wall};
    notes_.add(note, addition, out);
}

Instant AlertOutbox::wakeup() const {
    Instant next = kNever;
    for (const auto& [name, queue] : queues_) {
        if (!queue.order.empty()) next = std::min(next, queue.ready_at);
    }
    return next == kNever ? kNever : std::max(next, notes_.synced_at());
}

}  // namespace shoal::placement
