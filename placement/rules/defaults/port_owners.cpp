#include "placement/rules/defaults/port_owners.h"

#include "node/job/port_range.h"

#include <algorithm>

namespace shoal::placement {
namespace {

using job::Constraint;

bool wants_replicas(const job::Spec& spec) {
    return spec.global || spec.replicas > 0;
}

bool holds_ports(const View& view, const job::Spec& spec) {
    return wants_replicas(spec) && !view.is_expired(spec) && !has_finished(view, spec);
}

bool have_same_owner(const std::string& a, const std::string& b) {
    return a == b || (!job::project_of(a).empty() && job::project_of(a) == job::project_of(b));
}

bool contradict(const Constraint& a, const Constraint& b) {
    if (a.attribute != b.attribute || a.op != Constraint::Op::Equals) return false;
    return b.op == Constraint::Op::Equals ? a.value != b.value
                                          : b.op == Constraint::Op::NotEquals && a.value == b.value;
}

// A framework chooses the node and the ports of each task among those that are free.
bool use_different_nodes(const job::Spec& a, const job::Spec& b) {
    const auto excludes_other = [&](const Constraint& one) {
        return std::ranges::any_of(b.constraints, [&](const Constraint& other) {
            return contradict(one, other) || contradict(other, one);
        });
    };
    return a.from_offer || b.from_offer || std::ranges::any_of(a.constraints, excludes_other);
}

bool contests(const job::Spec& spec, const job::Spec& other, const job::PortWish& theirs) {
    return std::ranges::any_of(spec.container.ports, [&](const job::PortWish& own) {
        return job::names_host_port(own) && job::want_same_host_port(own, theirs) &&
               (own.shared || theirs.shared || !use_different_nodes(spec, other));
    });
}

// The ports that `stored` contests do not count. It may be null.
std::optional<PortRival> rivalry(const View& view, const job::Spec& spec, const job::Spec& other,
                                 const job::Spec* stored) {
    if (have_same_owner(other.name, spec.name) || !holds_ports(view, other)) return std::nullopt;
    for (const job::PortWish& own : spec.container.ports) {
        for (const job::PortWish& theirs : other.container.ports) {
            if (job::names_host_port(own) && job::names_host_port(theirs) &&
                job::want_same_host_port(own, theirs) && contests(spec, other, theirs) &&
                (stored == nullptr || !contests(*stored, other, theirs))) {
                return PortRival{other.name, std::max(own.host_port, theirs.host_port)};
            }
        }
    }
    return std::nullopt;
}

std::optional<PortRival> find_rival(const View& view, const job::Spec& spec,
                                    const job::Spec* stored) {
    for (const job::PortWish& own : spec.container.ports) {
        if (!job::names_host_port(own)) continue;
        for (const auto& name : view.names.at_ports(job::span_at(own.host_port, own))) {
            const job::Spec* other = view.spec(name);
            if (other == nullptr) continue;
            if (auto rival = rivalry(view, spec, *other, stored)) return rival;
        }
    }
    return std::nullopt;
}

}  // namespace

bool has_finished(const View& view, const job::Spec& spec) {
    if (spec.restart == job::RestartPolicy::Always || job::has_trigger(spec)) return false;
    std::uint32_t ended = 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        const auto is_done = [&](const auto& held) { return is_over(held.second, spec); };
        if (std::ranges::none_of(claims, is_done)) return false;
        ++ended;
    }
    return ended != 0 && (spec.global || ended >= spec.replicas);
}

std::optional<PortRival> port_rival(const View& view, const job::Spec& spec) {
    if (spec.container.ports.empty() || !holds_ports(view, spec)) return std::nullopt;
    return find_rival(view, spec, nullptr);
}

std::optional<PortRival> new_port_rival(const View& view, const job::Spec& spec) {
    if (spec.container.ports.empty() || !wants_replicas(spec)) return std::nullopt;
    const job::Spec* current = view.spec(spec.name);
    const job::Spec* stored = current != nullptr && holds_ports(view, *current) ? current : nullptr;
    if (auto rival = find_rival(view, spec, stored)) return rival;
    // A release that fails returns to the ports of its last good version.
    for (const auto& [name, known] : view.jobs) {
        const auto& fallback = view.release(name).fallback;
        if (!fallback) continue;
        if (auto rival = rivalry(view, spec, *fallback, stored)) return rival;
    }
    return std::nullopt;
}

}  // namespace shoal::placement
