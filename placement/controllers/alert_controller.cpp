#include "placement/controllers/alert_controller.h"

#include "node/base/hash.h"
#include "node/job/names.h"
#include "placement/rules/defaults/backup_rules.h"
#include "placement/rules/state_export.h"

#include <utility>

namespace shoal::placement {
namespace {

OutageReading limit_reading(const View& view, const NodeId& node) {
    if (!view.near_limits) return {};
    const auto& warnings = view.near_limits->warnings;
    const auto found = warnings.find(node_note(node));
    if (found != warnings.end()) return {OutageReading::State::Down, found->second};
    return {OutageReading::State::Up, "node " + view.name_of(node) + " is no longer near a limit"};
}

AlertKind outage_kind_of(const std::string& note) {
    return node_of_note(note) ? AlertKind::NodeDown : AlertKind::JobDown;
}

bool is_subscriber(const Webhook& webhook, const std::string& note, AlertKind kind) {
    const bool in_scope =
        webhook.project.empty() || is_about_node(kind) || job::project_of(note) == webhook.project;
    return in_scope && webhook.subscribes(kind);
}

}  // namespace

void AlertController::step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) {
    if (changes.webhooks) outbox_.webhooks_changed();
    if (view_.webhooks.empty()) {
        if (changes.webhooks) watches_ = {};
        return;
    }
    wall_ = wall;
    for (const AlertSent& result : changes.sent_alerts) {
        outbox_.finish(result, now, wall, out);
    }
    for (const auto& [job, message] : changes.outdated_images.messages) {
        if (view_.spec(job) != nullptr) raise_outdated(job, message, out);
    }
    if (changes.webhooks || changes.nodes) watch_everything(now);
    for (const auto& note : changes.jobs) {
        watches_.change(note).next = now;
    }
    for (const auto& note : watches_.due(now)) {
        check(note, now, out);
    }
    outbox_.send(now, wall, out);
}

void AlertController::watch_everything(Instant now) {
    for (const auto& [name, known] : view_.jobs) {
        if (known.spec) watches_.change(name).next = now;
    }
    watches_.change(node_note(view_.self)).next = now;
    for (const auto& [node, peer] : view_.peers) {
        watches_.change(node_note(node)).next = now;
    }
    for (const auto& [name, address] : view_.addresses) {
        watches_.change(address_note(name)).next = now;
    }
    for (const auto& [name, webhook] : view_.webhooks) {
        watches_.change(webhook_note(name)).next = now;
    }
}

AlertController::Readings AlertController::read(const std::string& note, Watch& watch,
                                                Instant now) const {
    if (const auto address = address_of_note(note)) return read_address(*address, watch, now);
    Readings out;
    const job::Spec* spec = view_.spec(note);
    OutageReading& reading = out[outage_kind_of(note)];
    if (spec != nullptr) reading = watch.monitor.check_job(view_, *spec, now);
    if (const auto node = node_of_note(note)) reading = watch.monitor.check_node(view_, *node, now);
    const Alert* last = newest_alert(view_.notes.joined(note).alerts, outage_kind_of(note));
    watch.damper.apply(reading, last, now);
    watch.next = reading.changes_at;
    if (const auto node = node_of_note(note)) read_disks(*node, watch, now, out);
    if (spec != nullptr) read_volumes(*spec, watch, now, out);
    if (spec != nullptr) read_certificates(*spec, watch, now, out);
    if (const auto node = node_of_note(note)) read_export(*node, watch, now, out);
    if (const auto node = node_of_note(note)) {
        constexpr AlertKind kKind = AlertKind::LimitNear;
        out[kKind] = limit_reading(view_, *node);
        watch.volumes[kKind].damper.apply(
            out[kKind], newest_alert(view_.notes.joined(note).alerts, kKind), now);
        watch.next = std::min(watch.next, out[kKind].changes_at);
    }
    return out;
}

AlertController::Readings AlertController::read_address(const std::string& name, Watch& watch,
                                                        Instant now) const {
    Readings out;
    watch.next = kNever;
    for (const AlertKind kind : {AlertKind::AddressDown, AlertKind::AddressConflict}) {
        auto& [monitor, damper] = watch.volumes[kind];
        out[kind] = monitor.check_address(view_, name, kind, now);
        damper.apply(out[kind], newest_alert(view_.notes.joined(address_note(name)).alerts, kind),
                     now);
        watch.next = std::min(watch.next, out[kind].changes_at);
    }
    return out;
}

void AlertController::read_export(const NodeId& node, Watch& watch, Instant now,
                                  Readings& out) const {
    constexpr AlertKind kKind = AlertKind::BackupFailed;
    const Alert* last = newest_alert(view_.notes.joined(node_note(node)).alerts, kKind);
    if (!has_export_record(view_, node) && last == nullptr) return;
    VolumeWatch& backup = watch.volumes[kKind];
    out[kKind] = backup.monitor.check_export(view_, node, wall_, now);
    backup.damper.apply(out[kKind], last, now);
    watch.next = std::min(watch.next, out[kKind].changes_at);
}

void AlertController::read_disks(const NodeId& node, Watch& watch, Instant now,
                                 Readings& out) const {
    constexpr AlertKind kKind = AlertKind::DiskFilling;
    const auto facts = view_.facts.find(node);
    if (facts == view_.facts.end() || !view_.is_present(node)) return;
    const Alert* last = newest_alert(view_.notes.joined(node_note(node)).alerts, kKind);
    if (facts->second.disk_warning.empty() && last == nullptr && !watch.volumes.contains(kKind))
        return;
    VolumeWatch& disks = watch.volumes[kKind];
    out[kKind] = disks.monitor.check_disks(view_, facts->second, now);
    disks.damper.apply(out[kKind], last, now);
    watch.next = std::min(watch.next, out[kKind].changes_at);
}

void AlertController::read_certificates(const job::Spec& spec, Watch& watch, Instant now,
                                        Readings& out) const {
    constexpr AlertKind kKind = AlertKind::CertificateExpiring;
    const Alert* last = newest_alert(view_.notes.joined(spec.name).alerts, kKind);
    if (spec.routes.empty() && last == nullptr) return;
    out[kKind] = watch.certificates.monitor.check_certificates(view_, spec, wall_, now);
    watch.certificates.damper.apply(out[kKind], last, now);
    watch.next = std::min(watch.next, out[kKind].changes_at);
}

void AlertController::read_volumes(const job::Spec& spec, Watch& watch, Instant now,
                                   Readings& out) const {
    for (const AlertKind kind : kVolumeAlerts) {
        const Alert* last = newest_alert(view_.notes.joined(spec.name).alerts, kind);
        const auto problem = worst_volume_problem(view_, spec, kind, wall_);
        if (!problem && last == nullptr && !watch.volumes.contains(kind)) continue;
        VolumeWatch& volumes = watch.volumes[kind];
        out[kind] = volumes.monitor.check_volumes(view_, spec, kind, problem, now);
        // A standby that was reported stays so during its first copy.
        if (problem && last != nullptr && last->kind == kind && !last->is_from_minority())
            out[kind].state = OutageReading::State::Down;
        volumes.damper.apply(out[kind], last, now);
        watch.next = std::min(watch.next, out[kind].changes_at);
    }
    // Standbys and backups become late without any change of the view.
    if ((spec.standby.copies != 0 || has_backups(view_, spec)) && !spec.container.mounts.empty()) {
        watch.next = std::min(watch.next, now + kVolumeAlertAfter);
    }
}

void AlertController::check(const std::string& note, Instant now, Effects& out) {
    if (!view_.has_subject(note)) return watches_.erase(note);
    Watch& watch = watches_.change(note);
    const Readings readings = read(note, watch, now);
    if (!is_alert_sender(notes_, note, watch.rank)) return watch.repeated.reset();
    if (const Instant synced = notes_.synced_at(); synced > now) {
        watch.next = std::min(watch.next, synced);
        return;
    }
    bool is_down = false;
    for (const auto& [kind, reading] : readings) {
        if (reading.state == OutageReading::State::Up) raise_recovery(note, kind, reading, out);
        if (reading.state != OutageReading::State::Down) continue;
        raise_outage(note, kind, reading, out);
        is_down = true;
    }
    if (const job::Spec* spec = view_.spec(note)) raise_incidents(*spec, out);

    bool repeat = false;
    if (const Duration interval = repeat_interval(note, is_down); interval != Duration{}) {
        repeat = !watch.repeated || *watch.repeated + interval <= now;
        if (repeat) watch.repeated = now;
        watch.next = std::min(watch.next, *watch.repeated + interval);
    }
    outbox_.enqueue(note, repeat, now, wall_);
}

// Zero if nothing is repeated.
Duration AlertController::repeat_interval(const std::string& note, bool is_down) const {
    const auto name = webhook_of_note(note);
    if (!name) return is_down ? kAlertRenewedEvery : Duration{};
    const std::uint32_t interval = view_.webhooks.at(*name).heartbeat_ms;
    return std::chrono::milliseconds{interval == 0 ? 0 : std::max(interval, kHeartbeatMinMs)};
}

// An outage that is known already is addressed to the webhooks that were added since.
void AlertController::raise_outage(const std::string& note, AlertKind kind,
                                   const OutageReading& reading, Effects& out) {
    const Note latest = notes_.latest(note);
    const Alert* last = newest_alert(latest.alerts, kind);
    Alert alert = new_alert(view_, kind, reading.message, wall_);
    if (last == nullptr || last->kind != kind) {
        alert.number = last == nullptr ? 1 : last->number + 1;
        if (view_.jobs.contains(note)) alert.generation = view_.jobs.at(note).gen;
    } else if (last->is_from_minority() && !alert.is_from_minority()) {
        alert.number = last->number;
        alert.generation = last->generation;
    } else {
        alert = *last;
    }
    for (const auto& [name, webhook] : view_.webhooks) {
        if (is_subscriber(webhook, note, kind) || is_subscriber(webhook, note, recovery_of(kind))) {
            alert.webhooks.push_back(webhook.id);
        }
    }
    if (!alert.webhooks.empty()) record(note, std::move(alert), out);
}

void AlertController::raise_recovery(const std::string& note, AlertKind kind,
                                     const OutageReading& reading, Effects& out) {
    const Note latest = notes_.latest(note);
    const Alert* outage = newest_alert(latest.alerts, kind);
    if (outage == nullptr || !is_outage(outage->kind)) return;
    Alert alert = new_alert(view_, recovery_of(kind), reading.message, wall_);
    alert.number = outage->number + 1;
    alert.generation = outage->generation;
    // What only a minority has seen was probably no outage, and is not reported afterwards.
    alert.webhooks = outage->is_from_minority() ? outage->told : outage->webhooks;
    if (outage->is_from_minority()) {
        Alert dropped = *outage;
        dropped.told = dropped.webhooks;
        record(note, std::move(dropped), out);
    }
    record(note, std::move(alert), out);
}

void AlertController::raise_incidents(const job::Spec& spec, Effects& out) {
    const Note latest = notes_.latest(spec.name);
    for (Incident& incident : incidents_of(view_, spec, latest)) {
        const Alert* last = newest_alert(latest.alerts, incident.kind);
        if (last != nullptr && last->number > incident.number) continue;
        Alert alert = last != nullptr && last->number == incident.number
                          ? *last
                          : new_alert(view_, incident.kind, std::move(incident.message), wall_);
        alert.number = incident.number;
        for (const auto& [name, webhook] : view_.webhooks) {
            const bool is_told = webhook.created <= incident.relevant_until &&
                                 is_subscriber(webhook, spec.name, alert.kind);
            if (is_told) alert.webhooks.push_back(webhook.id);
        }
        if (!alert.webhooks.empty()) record(spec.name, std::move(alert), out);
    }
}

// Only the node that has asked the registries knows this, so it writes the note even if another
// node sends the alert. The hash in `generation` keeps later checks from repeating it.
void AlertController::raise_outdated(const std::string& job, const std::string& message,
                                     Effects& out) {
    const Note latest = notes_.latest(job);
    const Alert* last = newest_alert(latest.alerts, AlertKind::ImageOutdated);
    Alert alert = new_alert(view_, AlertKind::ImageOutdated, message, wall_);
    alert.generation = siphash({}, to_bytes(message));
    alert.number = last == nullptr ? 1 : last->number + 1;
    if (last != nullptr && last->generation == alert.generation) alert = *last;
    for (const auto& [name, webhook] : view_.webhooks) {
        if (is_subscriber(webhook, job, alert.kind)) alert.webhooks.push_back(webhook.id);
    }
    Note addition;
    addition.alerts.push_back(std::move(alert));
    notes_.add(job, addition, out);
}

void AlertController::record(const std::string& note, Alert alert, Effects& out) {
    if (!is_alert_sender(notes_, note)) return;
    Note addition;
    addition.alerts.push_back(std::move(alert));
    notes_.add(note, addition, out);
}

}  // namespace shoal::placement
