#include "chaos/scenarios/release_oracle.h"

#include <algorithm>
#include <chrono>

namespace shoal::chaos {
namespace {

constexpr Duration kLateFailure = std::chrono::seconds{8};  // longer than the default trial

const placement::ReleaseVerdict* verdict_naming(const job::Spec& wish,
                                                const placement::Note& note) {
    const auto found =
        std::find_if(note.verdicts.begin(), note.verdicts.end(), [&](const auto& one) {
            return one.generation == wish.template_gen && one.hash == wish.template_hash;
        });
    return found == note.verdicts.end() ? nullptr : &*found;
}

}  // namespace

void ReleaseOracle::stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                            const agent::Effects& /*effects*/) {
    const job::Spec* wish = machine.agent->placement().view().wish(kReleasedJob);
    if (wish == nullptr) return;
    if (wish->before && !wish->before->container.image.starts_with("good")) {
        oracles_.fail("S80", "the last good version is " + wish->before->container.image);
    }
    check_verdict(machine, *wish);
}

void ReleaseOracle::check_verdict(const Machine& machine, const job::Spec& wish) {
    const auto& view = machine.agent->placement().view();
    const auto& node = machine.facts.name;
    const auto* verdict = verdict_naming(wish, view.notes.joined(kReleasedJob));
    const bool has_failed = verdict != nullptr && !verdict->proven;
    if (!has_failed && view.spec(kReleasedJob)->container != wish.container) {
        oracles_.fail("S78", node + " sets aside a template that no verdict names");
    }
    if (has_failed && wish.container.image.starts_with("good")) {
        oracles_.fail("S81", node + " knows a failure of a good version: " + verdict->why);
    }
    if (!has_failed && expects_.stays_failed) {
        oracles_.fail("L33", node + " has forgotten that the release failed");
    }
    for (const auto& other : cluster_.machines()) {
        const auto* copy = verdict_naming(wish, view.notes.copy(kReleasedJob, other->id));
        if (copy == nullptr || (verdict != nullptr && copy->sees <= verdict->sees)) continue;
        oracles_.fail("S82", node + " prefers the verdict of the smaller side");
    }
}

void ReleaseOracle::container_runs(Instant now, const Machine& machine,
                                   const placement::ContainerId& id) {
    const auto& image = machine.containers.at(id).image;
    if (image == "late" && expects_.spares != machine.host) fall_ill_later(now, machine.host, id);
    if (expects_.keeps_new_data && image.starts_with("good")) {
        oracles_.fail("S83", image + " opens a volume that a newer version has used");
    }
    if (!expects_.never_overlaps) return;
    for (const auto& other : cluster_.machines()) {
        for (const auto& [running, container] : other->containers) {
            if (running.slot != id.slot || running.epoch == id.epoch) continue;
            oracles_.fail("S84", to_string(id.slot) + " runs twice although it stops first");
        }
    }
}

void ReleaseOracle::fall_ill_later(Instant now, Host host, const placement::ContainerId& id) {
    cluster_.at(now + kLateFailure, [this, now, host, id] {
        auto& containers = cluster_.machine(host).containers;
        const auto found = containers.find(id);
        if (found != containers.end() && found->second.up_at == now) found->second.sick = true;
    });
}

}  // namespace shoal::chaos
