#include "chaos/operator/names.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

template <class Predicate>
std::optional<Host> first_member(const World& world, Predicate matches) {
    const auto members = world.members();
    const auto found = std::ranges::find_if(members, matches);
    return found == members.end() ? std::nullopt : std::optional{*found};
}

std::optional<Host> target_of_latest_move(const World& world) {
    const Move* latest = nullptr;
    for (const Service& service : world.sequence().services) {
        const Move* move = world.last_move(volume_of(service));
        if (move != nullptr && (latest == nullptr || move->began > latest->began)) latest = move;
    }
    return latest == nullptr ? std::nullopt : std::optional{latest->to};
}

std::optional<Host> find_node(const World& world, const Declared& declared,
                              const std::string& name) {
    std::optional<Host> wanted;
    if (const auto job = job_in_name(name, "holder")) {
        const auto running = world.replicas(*job);
        wanted = running.empty() ? world.holder(volume_of(declared.job(*job).file))
                                 : running.front().host;
    } else if (const auto copied = job_in_name(name, "standby")) {
        const auto rounds = world.standbys(volume_of(declared.job(*copied).file));
        if (!rounds.empty()) wanted = rounds.front().host;
    } else if (name == "target") {
        wanted = target_of_latest_move(world);
    }
    return first_member(world, [&](Host host) {
        return host == wanted || name == world.name(host) ||
               (name == "absent" && world.machine(host).power == Power::HostDown) ||
               (name == "closed" && declared.mode(host) != placement::NodeMode::Open);
    });
}

}  // namespace

std::optional<Action> resolve(const World& world, const Declared& declared, const Step& step) {
    Action out{step.verb, step.subject, step.argument};
    out.with_volumes = step.with_volumes;
    const VerbSyntax& syntax = syntax_of(step.verb);
    if (syntax.subject == Operand::Node) {
        const auto node = find_node(world, declared, step.subject);
        if (!node) return std::nullopt;
        out.node = *node;
    }
    if (syntax.argument == Operand::Node && !step.argument.empty()) {
        out.other = find_node(world, declared, step.argument);
        if (!out.other) return std::nullopt;
    }
    if (out.is_fault()) return out;
    const auto answers = [&](Host host) {
        return world.machine(host).runs() && !world.departure(host);
    };
    auto via = find_node(world, declared, step.via);
    if (!via || !answers(*via)) via = first_member(world, answers);
    if (!via) return std::nullopt;
    out.via = *via;
    return out;
}

}  // namespace shoal::chaos::ops
