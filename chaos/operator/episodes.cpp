#include "chaos/operator/episodes.h"

#include <algorithm>
#include <string>

namespace shoal::chaos::ops {
namespace {

class Episode {
public:
    Episode(const Sequence& sequence, const Features& features, Dice& dice)
        : sequence_(sequence), features_(features), dice_(dice) {}

    // A node that leaves does not return, so only the last episode may have one.
    std::vector<Step> draw(bool is_last) {
        subject_ = service_with([](const Service& one) { return !one.volume.empty(); });
        const Verb event = dice_.weighted<Verb>({{Verb::Move, 3},
                                                 {Verb::Drain, 3},
                                                 {Verb::Shutdown, 2},
                                                 {Verb::PowerOff, 3},
                                                 {Verb::Up, 2},
                                                 {Verb::Scale, 1},
                                                 {Verb::Leave, is_last ? 2 : 0}});
        // A move that can preempt never waits, so it overlaps with little.
        if (event == Verb::Move) {
            subject_ = service_with(
                [](const Service& one) { return !one.volume.empty() && one.priority == 0; });
        }
        if (event == Verb::Up) {
            subject_ = service_with(
                [](const Service& one) { return one.hook_seconds != 0 && one.takes_over(); });
        }
        // The step before may take a minute, as an `up` with a hook does.
        add(event, subject_).delay_seconds = 2 * kRestSeconds;
        if (event == Verb::Leave) return std::move(steps_);
        for (auto left = dice_.one_of({0, 1, 1, 1, 2}); left > 0; --left) {
            interfere(event);
        }
        end();
        return std::move(steps_);
    }

private:
    // Returns any service if none matches.
    Service service_with(const auto& matches) {
        std::vector<Service> all = sequence_.services;
        std::erase_if(all, [](const Service& one) { return one.is_batch(); });
        std::vector<Service> found = all;
        std::erase_if(found, [&](const Service& one) { return !matches(one); });
        return dice_.one_of(found.empty() ? all : found);
    }

    // Only rivals of one priority compete for room on equal terms.
    Service rival() {
        const bool is_equal = dice_.percent(70);
        return service_with([&](const Service& one) {
            return !one.volume.empty() && one.name != subject_.name &&
                   (!is_equal || one.priority == subject_.priority);
        });
    }

    Step& add(Verb verb, const Service& service) {
        Step step{.verb = verb, .is_detached = verb <= Verb::Move};
        const Operand operand = syntax_of(verb).subject;
        if (operand == Operand::Node) step.subject = "holder(" + service.name + ")";
        if (operand == Operand::Job) step.subject = service.name;
        if (operand == Operand::Project) step.subject = service.project();
        if (verb == Verb::Up) step.argument = service.short_name() + ":new";
        if (verb == Verb::Drain) step.with_volumes = !features_.older_node && dice_.percent(50);
        if (verb == Verb::Scale) {
            const Service web = service_with(
                [](const Service& one) { return one.volume.empty() && one.priority > 0; });
            step.subject = web.name;
            step.argument =
                std::to_string(web.volume.empty() ? web.replicas + dice_.between(1, 3) : 1);
        }
        return steps_.emplace_back(std::move(step));
    }

    Verb draw_interference(Verb event) {
        using enum Verb;
        if (event == Move) {
            return dice_.one_of(
                {Move, Move, Move, Shutdown, Shutdown, FailRounds, FailRounds, Scale, PowerOff});
        }
        if (event == Drain) {
            return dice_.one_of(
                {RestartAgent, RestartAgent, RestartAgent, Move, FailRounds, Scale});
        }
        if (event == Up)
            return dice_.one_of({Shutdown, Shutdown, Shutdown, Scale, Scale, Restore, PowerOff});
        return dice_.one_of({Scale, Scale, Up, Restore});
    }

    void interfere(Verb event) {
        const Verb verb = draw_interference(event);
        const bool is_rival = verb == Verb::Move || verb == Verb::Up || verb == Verb::Restore;
        Step& step = add(verb, is_rival ? rival() : subject_);
        if (verb == Verb::Move) step.argument = "target";
        if (event == Verb::Move && verb == Verb::PowerOff) step.subject = "target";
        choose_start(step, event);
    }

    void choose_start(Step& step, Verb event) {
        const Verb verb = step.verb;
        if (verb == Verb::FailRounds || step.subject == "target") {
            step.phase = Phase::MoveSealed;
        } else if (event == Verb::Up && subject_.hook_seconds != 0 && verb != Verb::Scale) {
            step.phase = Phase::HookRuns;
        } else if (event == Verb::PowerOff && dice_.percent(50)) {
            step.phase = Phase::ReplicaReplaced;
        } else {
            step.delay_seconds =
                dice_.between(verb == Verb::Move ? 0 : 1, verb == Verb::Move ? 1 : 8);
        }
    }

    [[nodiscard]] bool has(Verb verb) const {
        return std::ranges::contains(steps_, verb, &Step::verb);
    }

    // Some oracles make their demands only if nothing else happens for five minutes.
    void end() {
        const bool has_waiting_move = has(Verb::Move) || has(Verb::Drain) || has(Verb::Shutdown);
        const bool frees_room = features_.backlog && has_waiting_move && dice_.percent(70);
        if (!frees_room && dice_.percent(70)) steps_.push_back({.verb = Verb::Settle});
        const auto soon = [&] { return dice_.between(2, 10); };
        if (has(Verb::Shutdown) || has(Verb::PowerOff)) {
            steps_.push_back(
                {.verb = Verb::Boot, .subject = "absent", .delay_seconds = 35 + soon()});
        }
        if (has(Verb::Drain)) {
            steps_.push_back(
                {.verb = Verb::Uncordon, .subject = "closed", .delay_seconds = soon()});
        }
        if (has(Verb::FailRounds))
            steps_.push_back({.verb = Verb::Heal, .delay_seconds = kRestSeconds});
        if (!frees_room) return;
        const std::string backlog = sequence_.services.back().project();
        steps_.push_back({.verb = Verb::Down, .subject = backlog, .delay_seconds = 10 + soon()});
        steps_.push_back({.verb = Verb::Up, .subject = backlog, .delay_seconds = kRestSeconds});
    }

    const Sequence& sequence_;
    const Features& features_;
    Dice& dice_;
    Service subject_;
    std::vector<Step> steps_;
};

}  // namespace

std::vector<Step> draw_episodes(const Sequence& sequence, const Features& features, Dice& dice) {
    std::vector<Step> out;
    for (auto left = dice.between(2, 3); left > 0; --left) {
        out.append_range(Episode{sequence, features, dice}.draw(left == 1));
    }
    return out;
}

}  // namespace shoal::chaos::ops
