#include "node/host/core/reporter.h"

#include "node/agent/facts.h"
#include "node/agent/node_settings.h"
#include "node/host/core/node_names.h"
#include "node/host/core/verdict.h"
#include "node/platform/sys/clock.h"
#include "placement/rules/cordon.h"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

// How long the warning of a twin (another process with this identity) stays after it was last seen.
// One that runs is seen more often than that.
constexpr std::chrono::minutes kTwinWarned{2};

std::string no_tcp_to(const std::string& name, const Endpoint& at) {
    return "TCP from here does not arrive at " + name + ", UDP does; open port " +
           std::to_string(at.port) + "/tcp on its host";
}

// Describes a write that replaces a job. Empty for any other write.
std::string changed_job_event(const ClusterView& cluster, const agent::EntryChanged& effect) {
    const store::Version& version = effect.winner;
    const auto* held = cluster.store().map().held(effect.key);
    if (!job::is_key(effect.key) || version.tombstone || held == nullptr) return {};
    const auto parent = held->versions.find(version.parent);
    if (parent == held->versions.end() || parent->second.tombstone) return {};
    const auto name = effect.key.substr(agent::kJobPrefix.size());
    // The view has the job only when its whole release has arrived.
    const auto wish = job::decode(version.body.view());
    if (wish && wish->marks && wish->marks->role == job::MemberRole::Removed) {
        return "job " + name + " is removed by release " +
               std::to_string(wish->marks->release.number);
    }
    auto out = "job " + name + " was changed through " + display_name(cluster, version.author);
    if (!wish || wish->release.at != version.wall) return out;
    const job::ReleaseInfo& release = wish->release;
    if (!release.user.empty()) out.append(" by ").append(release.user);
    out.append(": release ").append(std::to_string(release.number));
    if (!release.message.empty()) out.append(", ").append(release.message);
    return out;
}

constexpr Duration kOutdatedWarned = std::chrono::minutes{5};

std::string outdated_warning(const store::Notice& notice) {
    const bool is_self = notice.kind == store::NoticeKind::SelfOutdated;
    return (is_self ? "this node is refused by the member at " + notice.detail
                    : "the node at " + notice.detail + " is refused") +
           ": it was forgotten, and its state is so old that it could bring back deleted jobs, "
           "tokens and secrets; on " +
           (is_self ? "this" : "that") +
           " node, run 'shoal stop' for its jobs ('shoal rm' for global ones), then 'shoal reset', "
           "which keeps its volumes, and 'shoal join'";
}

}  // namespace

Reporter::Reporter(const Clock& clock, EventLog& log, Endpoint advertised)
    : clock_(clock),
      log_(log),
      advertised_(std::move(advertised)),
      limited_([](const std::string& line) { spdlog::warn("{}", line); }) {}

api::Warnings Reporter::warnings(const ClusterView& cluster) const {
    auto out = warnings_.at(clock_.now());
    for (const auto& member : cluster.membership().members()) {
        if (!member.streams_blocked || !present(member.standing)) continue;
        out.push_back({"connection", no_tcp_to(display_name(cluster, member.claim.about),
                                               member.claim.endpoint)});
    }
    const auto& trouble = cluster.store().journal_trouble();
    if (!trouble.empty()) out.push_back({"database", "the database refuses writes: " + trouble});
    return out;
}

void Reporter::warn(const std::string& about, const api::Warning& warning) {
    warnings_.set(about, warning);
    tell("notice", "", warning.text);
}

void Reporter::resolve(const std::string& about, const std::string& text) {
    if (warnings_.erase(about)) tell("notice", "", text);
}

void Reporter::warn_limited(const std::string& kind, const std::string& text) {
    limited_.say(clock_.now(), kind, text);
}

void Reporter::tell(const std::string& kind, const std::string& subject, const std::string& text) {
    log_.add(clock_.wall(), kind, subject, own_words(text));
    spdlog::log(kind == "notice" ? spdlog::level::warn : spdlog::level::info, "{}", text);
}

void Reporter::report(const Sight& sight, const agent::MemberChanged& effect) {
    const auto& cluster = sight.cluster;
    if (effect.node == cluster.self()) return;
    if (remembering_) {
        news_.remembers(effect);
        return;
    }
    if (effect.after == Standing::Left) flows(effect.node);
    const auto member = cluster.membership().find(effect.node);
    const auto name = display_name(cluster, effect.node);
    tell_member(name, news_.changed(effect, {.name = name,
                                             .named = is_named(cluster, effect.node),
                                             .joins_us = cluster.settled(),
                                             .detail = member ? detail_of(sight, *member) : ""}));
}

void Reporter::tell_member(const std::string& name, const std::string& text) {
    if (!text.empty()) tell("member", name, text);
}

void Reporter::flows(const NodeId& node) {
    warnings_.erase("udp " + to_hex(node));
    blocked_.erase(node);
}

void Reporter::report(const ClusterView& cluster, const agent::FactChanged& effect) {
    if (effect.key.starts_with(placement::kAddressPrefix)) {
        tell_address(cluster, effect.key.substr(placement::kAddressPrefix.size()), effect.origin);
    }
    if (effect.key != agent::kSelfFact) return;
    const auto name = display_name(cluster, effect.origin);
    tell_member(name, news_.named(effect.origin, name));
    tell_availability(cluster, effect.origin);
    for (const auto& text : news_.new_clashes(name_clashes(cluster))) {
        tell("notice", "", text);
    }
}

void Reporter::tell_address(const ClusterView& cluster, const std::string& address,
                            const NodeId& node) {
    const auto& all = cluster.view().addresses;
    const auto found = all.find(address);
    const bool holds = found != all.end() && found->second.nodes.contains(node) &&
                       found->second.nodes.at(node).holds;
    const bool has_changed = holds ? held_addresses_.emplace(address, node).second
                                   : held_addresses_.erase({address, node}) != 0;
    if (!has_changed || remembering_) return;
    const auto name = display_name(cluster, node);
    tell("node", name, name + (holds ? " holds" : " no longer holds") + " the address " + address);
}

void Reporter::tell_availability(const ClusterView& cluster, const NodeId& node) {
    const auto facts = cluster.view().facts.find(node);
    const bool known = facts != cluster.view().facts.end();
    std::string state = "accepts new replicas again";
    if (!known || facts->second.availability.is_open()) {
        if (closed_.erase(node) == 0 || !known) return;
    } else {
        state = placement::closed_reason(facts->second);
        if (facts->second.availability.evicting) state += ", and the deadline has passed";
        if (std::exchange(closed_[node], state) == state) return;
    }
    const auto name = display_name(cluster, node);
    if (!remembering_) tell("node", name, name + " " + state);
}

void Reporter::report(const ClusterView& cluster, const agent::EntryChanged& effect) {
    if (const auto node = agent::node_of_labels_key(effect.key); node && !remembering_) {
        const auto name = display_name(cluster, *node);
        tell("node", name,
             "the labels of " + name + " were changed through " +
                 display_name(cluster, effect.winner.author));
    }
    // What a node learns while it starts or joins is no news.
    const bool is_news =
        !remembering_ && (cluster.settled() || effect.winner.author == cluster.self());
    if (const auto text = changed_job_event(cluster, effect); is_news && !text.empty()) {
        tell("job", effect.key.substr(agent::kJobPrefix.size()), text);
    }
    if (!effect.conflict) return;
    const auto whose = [&](const store::Version& version) {
        return std::string{version.tombstone ? "its deletion at " : "the change at "} +
               display_name(cluster, version.author) + " (" + show_time(version.wall) + ")";
    };
    std::string text = effect.key + " was changed concurrently: " + whose(effect.winner) + " wins";
    const auto losing = cluster.store().map().losing(effect.key);
    if (!losing.empty()) text += ", " + whose(losing.front()) + " loses";
    tell("conflict", effect.key, text);
}

void Reporter::report(const agent::SlotDecided& effect) {
    using What = placement::SlotDecided::What;
    if (effect.what == What::Satisfied) return;
    const bool is_of_job = effect.what == What::Run || effect.what == What::Release;
    const auto subject =
        is_of_job || effect.what == What::Pending ? effect.slot.job : to_string(effect.slot);
    // The coordinator's sentences have no code, because they quote nothing.
    const bool has_code = is_of_job || effect.what == What::Replica;
    auto text = own_words(subject + ": ") +
                (has_code ? with_code({effect.sentence, effect.code}) : own_words(effect.sentence));
    spdlog::info("{}", text.text);
    const char* job_kind = effect.what == What::Run ? "run" : "release";
    const bool is_routine = !is_of_job && effect.what != What::Replacing;
    log_.add(clock_.wall(), is_of_job ? job_kind : "slot", subject, std::move(text), is_routine);
}

void Reporter::report(const ClusterView& cluster, const membership::Notice& effect) {
    const auto name =
        effect.node.is_zero() ? to_string(effect.endpoint) : display_name(cluster, effect.node);
    std::string text;
    switch (effect.kind) {
        case membership::NoticeKind::DatagramsInBlocked:
            blocked_[effect.node] = Blocked::In;
            text = "UDP from " + name + " does not arrive here, TCP does; open port " +
                   std::to_string(advertised_.port) + "/udp on this host";
            break;
        case membership::NoticeKind::DatagramsOutBlocked:
            blocked_[effect.node] = Blocked::Out;
            text = "UDP from here does not arrive at " + name + ", TCP does; open port " +
                   std::to_string(effect.endpoint.port) + "/udp on its host";
            break;
        case membership::NoticeKind::DatagramsFlow:
            flows(effect.node);
            tell("notice", name, "UDP to and from " + name + " works again");
            return;
        case membership::NoticeKind::StreamsBlocked:
            tell("notice", name, no_tcp_to(name, effect.endpoint));
            return;
        case membership::NoticeKind::StreamsFlow:
            tell("notice", name, "TCP from here to " + name + " works again");
            return;
        case membership::NoticeKind::TwinSeen:
            twin_seen(cluster, effect.endpoint);
            return;
        case membership::NoticeKind::SeedsSilent:
            tell("notice", name, "no seed has answered yet; still trying");
            return;
    }
    warnings_.set("udp " + to_hex(effect.node), {"connection", text});
    tell("notice", name, text);
}

// Another process speaks as this node, or did before this disk was as it is now.
void Reporter::twin_seen(const ClusterView& cluster, const Endpoint& at) {
    const auto name = display_name(cluster, cluster.self());
    if (at == advertised_) {
        tell("notice", name,
             "other nodes know of a later start of this node than its disk records; it continues "
             "from there. Was its data directory restored from an old copy, or lost?");
        return;
    }
    const auto text = "this node's identity is known at " + to_string(at) +
                      ", too: a cloned disk? Then delete identity.key on one of the two and join "
                      "again. After a restore from a backup there is nothing to do";
    warnings_.set("twin", {"cloned-identity", text}, clock_.now() + kTwinWarned);
    tell("notice", name, text);
}

void Reporter::report(const ClusterView& cluster, const store::Notice& effect) {
    const auto name = display_name(cluster, effect.node);
    switch (effect.kind) {
        case store::NoticeKind::LogRaised:
            tell("notice", name,
                 "this node's database is older than the copy that other nodes have; publishing "
                 "its state again");
            break;
        case store::NoticeKind::BadHead:
        case store::NoticeKind::Equivocation:
            warn_limited("head " + name, "the log of " + name + ": " + effect.detail);
            break;
        case store::NoticeKind::OverBudget:
            warn_limited("budget", "too many facts on this node; not published: " + effect.detail);
            break;
        case store::NoticeKind::NotHandedOver:
            tell("notice", name,
                 "leaving although no other node was reachable for " + effect.detail +
                     ": data that only this node had is lost");
            break;
        case store::NoticeKind::PeerOutdated:
        case store::NoticeKind::SelfOutdated:
            warnings_.set("outdated", {"outdated-node", outdated_warning(effect)},
                          clock_.now() + kOutdatedWarned);
            warn_limited("outdated", outdated_warning(effect));
            break;
    }
}

}  // namespace shoal::host
