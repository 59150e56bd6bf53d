#include "chaos/operator/step_generator.h"

#include "chaos/operator/episodes.h"

#include <algorithm>
#include <set>
#include <string>

namespace shoal::chaos::ops {
namespace {

std::uint32_t when(bool holds, std::uint32_t weight, std::uint32_t otherwise = 0) {
    return holds ? weight : otherwise;
}

// The generator only estimates the state of the cluster, so that few steps are impossible.
class StepGenerator {
public:
    StepGenerator(const Sequence& sequence, const Features& features, Dice& dice)
        : sequence_(sequence), features_(features), dice_(dice), members_(sequence.nodes.size()) {}

    std::vector<Step> draw() {
        deploy();
        if (features_.episodes) {
            steps_.append_range(draw_episodes(sequence_, features_, dice_));
            return std::move(steps_);
        }
        for (auto left = dice_.between(3, 12); left > 0;) {
            Step step{.verb = draw_verb()};
            if (!draw_operands(step)) continue;
            draw_start(step);
            steps_.push_back(std::move(step));
            has_acted_ = true;
            --left;
        }
        return std::move(steps_);
    }

private:
    // Returns the projects of the first deployment, in order. One project may be late.
    std::vector<std::string> draw_projects() {
        std::vector<std::string> projects;
        for (const Service& service : sequence_.services) {
            if (!std::ranges::contains(projects, service.project()))
                projects.push_back(service.project());
        }
        if (dice_.percent(features_.episodes ? 10 : 25)) dice_.shuffle(projects);
        if (!features_.episodes && dice_.percent(20)) {
            std::erase(projects, *removed_.insert(dice_.one_of(projects)).first);
        }
        return projects;
    }

    // Many clusters have begun on fewer nodes, so their volumes are crowded.
    void deploy() {
        const auto projects = draw_projects();
        std::string late_node =
            members_ > 1 && dice_.percent(features_.episodes ? 75 : 50) ? any_node() : "";
        if (!late_node.empty()) steps_.push_back({.verb = Verb::Cordon, .subject = late_node});
        for (const auto& project : projects) {
            if (!late_node.empty() && deployed_.size() == 2)
                steps_.push_back({.verb = Verb::Uncordon, .subject = std::exchange(late_node, "")});
            steps_.push_back({.verb = Verb::Up, .subject = project});
            deployed_.insert(project);
        }
        if (!late_node.empty()) steps_.push_back({.verb = Verb::Uncordon, .subject = late_node});
    }

    Verb draw_verb() {
        const bool runs = members_ > absent_;
        const bool has_spare = members_ > absent_ + 1;
        const bool has_target = members_ > absent_ + closed_ + 1;
        // What interrupts a move, or frees the room for which it waits, is worth trying often.
        const Verb last = steps_.back().verb;
        const bool is_moving =
            last == Verb::Move ||
            (last == Verb::Drain && (features_.standbys || steps_.back().with_volumes));
        const bool has_returned = last == Verb::Uncordon || last == Verb::Boot;
        const bool migrates =
            last == Verb::Up && features_.hooks && !steps_.back().argument.empty();
        const std::uint32_t boost = when(is_moving || migrates, 4, 1);
        // A move waits, and so overlaps with later steps, only while a backlog still fills the
        // nodes.
        const bool may_wait = features_.backlog && !has_acted_;
        const std::uint32_t moves = when(features_.standbys, 2, 1);
        return dice_.weighted<Verb>({
            {Verb::Up, when(removed_.empty(), 12, 24)},
            {Verb::Down, when(has_returned && has_acted_ && features_.backlog, 24, 5)},
            {Verb::Stop, 3},
            {Verb::Start, when(!stopped_.empty(), 20)},
            {Verb::Scale, 10},
            {Verb::Rollback, when(!edited_.empty(), 8)},
            {Verb::Cordon, when(has_target, 2)},
            {Verb::Drain, when(has_target, 8 * moves * boost)},
            {Verb::Uncordon, when(closed_ != 0, when(is_moving, 60, 40))},
            {Verb::Move, when(has_target, 12 * moves * when(may_wait, 12, 1))},
            {Verb::Restore, 4},
            {Verb::Leave, when(has_target && features_.standbys, 6)},
            {Verb::Forget, when(absent_ != 0 && features_.standbys, 5)},
            {Verb::PowerOff, when(has_spare, 16, when(runs, 4))},
            {Verb::Shutdown, when(has_spare, 7 * moves * boost, when(runs, 2))},
            {Verb::Boot, when(absent_ != 0, when(has_spare, 40, 70))},
            {Verb::RestartAgent, when(runs, 7 * boost)},
            {Verb::Crash, when(features_.bad_releases, 3)},
            {Verb::Cut, when(features_.partitions && has_spare, 12)},
            {Verb::Heal, when(has_fault_, 35)},
            {Verb::FailRounds, when(!has_fault_, moves * boost)},
            {Verb::Settle, when(last != Verb::Settle && has_acted_, 25)},
        });
    }

    // Returns false if the step is probably impossible.
    bool draw_operands(Step& step) {
        const Operand subject = syntax_of(step.verb).subject;
        if (subject == Operand::Node) {
            draw_node_step(step);
        } else if (subject == Operand::None) {
            if (step.verb != Verb::Settle) has_fault_ = step.verb == Verb::FailRounds;
        } else if (members_ == absent_ ||
                   !(subject == Operand::Job ? draw_job_step(step) : draw_project_step(step))) {
            return false;
        }
        const bool is_command = step.verb <= Verb::Uncordon;
        if (is_command && features_.partitions && absent_ == 0 && dice_.percent(30))
            step.via = any_node();
        step.with_volumes = step.verb == Verb::Drain && !features_.older_node && dice_.percent(50);
        const bool waits = is_command || step.verb == Verb::Move;
        step.is_detached = waits && dice_.percent(step.verb >= Verb::Drain ? 50 : 25);
        return true;
    }

    bool draw_project_step(Step& step) {
        const bool ends_backlog = step.verb == Verb::Down && features_.backlog && dice_.percent(60);
        const Service service =
            ends_backlog ? sequence_.services.back() : dice_.one_of(sequence_.services);
        const auto project = step.subject = service.project();
        switch (step.verb) {
            case Verb::Up:
                if (deployed_.contains(project) && !service.is_batch()) draw_edit(service, step);
                deployed_.insert(project);
                removed_.erase(project);
                stopped_.erase(project);
                return true;
            case Verb::Down:
                edited_.erase(project);
                stopped_.erase(project);
                removed_.insert(project);
                return deployed_.erase(project) != 0;
            case Verb::Stop:
                return is_running(service) && !service.is_batch() &&
                       stopped_.insert(project).second;
            case Verb::Start:
                return stopped_.erase(project) != 0;
            default:
                return edited_.erase(project) != 0;
        }
    }

    void draw_edit(const Service& service, Step& step) {
        if (dice_.percent(15)) return;
        std::string edit = features_.bad_releases && dice_.percent(50) ? "bad" : "new";
        if (edit == "new" && dice_.percent(40))
            edit = "cpus=" + std::to_string(service.cpus % 3 + 1);
        step.argument = service.short_name() + ":" + edit;
        edited_.insert(service.project());
        last_node_ = "holder(" + service.name + ")";
    }

    bool draw_job_step(Step& step) {
        const Service service = dice_.one_of(sequence_.services);
        step.subject = service.name;
        if (!is_running(service) || service.is_batch()) return false;
        // A move that can preempt never waits, so it overlaps with little.
        if (step.verb == Verb::Move && service.priority > 0 && dice_.percent(70)) return false;
        if (step.verb == Verb::Crash) return has_fault_ = true;
        if (step.verb == Verb::Scale) {
            step.argument = std::to_string(dice_.between(0, service.replicas + 3));
            return service.volume.empty();
        }
        if (step.verb == Verb::Move && service.standby != Standby::None && dice_.percent(25))
            step.argument = "standby(" + service.name + ")";
        if (!service.volume.empty()) last_node_ = "holder(" + service.name + ")";
        return !service.volume.empty();
    }

    void draw_node_step(Step& step) {
        const bool stays = last_node_.starts_with("holder") && absent_ == 0 && dice_.percent(50);
        step.subject = last_node_ = stays ? last_node_ : interesting_node();
        switch (step.verb) {
            case Verb::Cordon:
            case Verb::Drain:
                ++closed_;
                break;
            case Verb::Uncordon:
                step.subject = "closed";
                --closed_;
                break;
            case Verb::Forget:
            case Verb::Boot:
                step.subject = "absent";
                --absent_;
                if (step.verb == Verb::Forget) --members_;
                break;
            case Verb::Leave:
                --members_;
                break;
            case Verb::PowerOff:
            case Verb::Shutdown:
                ++absent_;
                break;
            case Verb::Cut:
                has_fault_ = true;
                if (members_ > 3 && dice_.percent(40)) step.argument = any_node();
                break;
            default:
                break;
        }
    }

    void draw_start(Step& step) {
        if (step.verb == Verb::Settle || steps_.back().verb == Verb::Settle) return;
        const auto phases = phases_after(steps_.back().verb);
        if (!has_acted_ && dice_.percent(80)) {
            step.delay_seconds = kRestSeconds;
        } else if (!phases.empty() && dice_.percent(45)) {
            step.phase = dice_.one_of(phases);
            if (dice_.percent(40)) step.delay_seconds = dice_.between(1, 5);
        } else if (dice_.percent(60)) {
            step.delay_seconds = dice_.percent(50) ? kRestSeconds : dice_.between(0, 40);
        }
    }

    [[nodiscard]] std::vector<Phase> phases_after(Verb verb) const {
        std::vector<Phase> out;
        const auto add = [&](bool may_come, std::initializer_list<Phase> phases) {
            if (may_come) out.insert(out.end(), phases);
        };
        const bool departs = verb == Verb::Shutdown || verb == Verb::Leave;
        const bool is_loss = verb == Verb::PowerOff || verb == Verb::Cut || verb == Verb::Forget;
        const bool moves = verb == Verb::Move || steps_.back().with_volumes ||
                           (features_.standbys && (departs || verb == Verb::Drain));
        const bool replaces = departs || is_loss || verb == Verb::Drain || verb == Verb::Up;
        add(moves, {Phase::MoveCopies, Phase::MoveSealed, Phase::MoveTransferred});
        add(moves && features_.backlog, {Phase::MoveWaits, Phase::MoveWaits, Phase::MoveWaits});
        add(is_loss && features_.standbys, {Phase::TakeoverInstalls});
        add(verb == Verb::Up && features_.hooks, {Phase::HookRuns, Phase::HookRuns});
        add(replaces, {Phase::ReplicaReplaced});
        add(features_.priorities && (replaces || moves || verb == Verb::Scale),
            {Phase::VictimStops});
        add(departs, {Phase::Departure});
        return out;
    }

    [[nodiscard]] bool is_running(const Service& service) const {
        return deployed_.contains(service.project()) && !stopped_.contains(service.project());
    }

    std::string any_node() { return dice_.one_of(sequence_.nodes).name; }

    std::string interesting_node() {
        std::vector<std::string> names{any_node()};
        for (const Service& service : sequence_.services) {
            if (!is_running(service) || service.is_batch()) continue;
            names.insert(names.end(), service.volume.empty() ? 1 : 4,
                         "holder(" + service.name + ")");
            if (service.standby != Standby::None && sequence_.nodes.size() > 1)
                names.push_back("standby(" + service.name + ")");
        }
        return dice_.one_of(names);
    }

    const Sequence& sequence_;
    const Features& features_;
    Dice& dice_;
    std::vector<Step> steps_;
    std::set<std::string> deployed_;
    std::set<std::string> removed_;
    std::set<std::string> stopped_;
    std::set<std::string> edited_;
    std::string last_node_;  // Steps that meet on one node find the most.
    std::size_t members_;
    std::size_t absent_ = 0;
    std::size_t closed_ = 0;
    bool has_fault_ = false;  // one that `heal` ends
    bool has_acted_ = false;  // since the projects were deployed
};

}  // namespace

std::vector<Step> draw_steps(const Sequence& sequence, const Features& features, Dice& dice) {
    return StepGenerator{sequence, features, dice}.draw();
}

}  // namespace shoal::chaos::ops
