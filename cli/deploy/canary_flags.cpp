#include "cli/deploy/canary_flags.h"

#include "cli/jobs/hooks.h"
#include "cli/jobs/release.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/job_json.h"
#include "node/base/ascii.h"
#include "node/compose/render.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace shoal::cli {
namespace {

job::Hold canaries_in(const Json& job) {
    const Json& hold = member(job, "hold");
    return {.canary = static_cast<std::uint32_t>(count_at(hold, "canary")),
            .weight = static_cast<std::uint32_t>(count_at(hold, "weight"))};
}

// The value of a flag. A text that is not a number is out of every range.
std::uint32_t canary_flag_value(const std::string& text) {
    return shoal::parse_number<std::uint32_t>(text).value_or(job::kUnset);
}

std::string canary_text(const job::Hold& hold) {
    const auto replicas = counted(hold.canary, "replica");
    return hold.weight == 0 ? replicas : fmt::format("{}, weight {}%", replicas, hold.weight);
}

// Whether the job is a migration or the like, which the canaries of other services may need.
bool is_one_off(const compose::Project& project, const Step& step) {
    if (!service_of_hook(step.job).empty()) return true;
    const auto is_complete = [](const api::Slot& slot) { return slot.state == "complete"; };
    if (!step.there.slots.empty() && std::ranges::all_of(step.there.slots, is_complete))
        return true;
    const auto awaits_it = [&](const job::After& after) {
        return after.job == step.name && after.condition == job::After::Condition::Complete;
    };
    return std::ranges::any_of(project.services, [&](const auto& service) {
        if (compose::job_name(project.name, service.name) == step.name) {
            return job::is_batch(service.job);
        }
        const auto after = compose::spec_of(project, service, {}).after;
        return std::ranges::any_of(after, awaits_it);
    });
}

// The flags override the file, which overrides the settings of the canaries that are running.
job::Hold canaries_for(const Step& step, const CanaryFlags& flags) {
    job::Hold out = canaries_in(step.job.json);
    if (out.canary == 0 && !changes_containers(step)) out = canaries_in(step.there.json);
    if (flags.has_replicas) out.canary = canary_flag_value(flags.replicas);
    if (flags.has_weight) out.weight = canary_flag_value(flags.weight);
    if (out.canary == 0) out.clear_canary();
    return out;
}

void set_step_canaries(Step& step, const job::Hold& hold) {
    step.job.json["hold"] = Json::object();
    if (hold.canary == 0) return;
    step.job.json["hold"]["canary"] = hold.canary;
    if (hold.weight != 0) step.job.json["hold"]["weight"] = hold.weight;
    // A canary is a new container, so a release with canaries reloads none.
    for (api::FieldChange& other : step.differences) {
        if (std::exchange(other.reloads_containers, false)) other.replaces_containers = true;
    }
    api::FieldChange change{.field = "canary",
                            .kind = api::FieldChange::Kind::Added,
                            .visibility = api::FieldChange::Visibility::Always};
    change.after = canary_text(hold);
    if (!replaces_containers(step)) {
        if (hold == canaries_in(step.there.json)) return;
        change.kind = api::FieldChange::Kind::Changed;
        change.before = canary_text(canaries_in(step.there.json));
    }
    step.kind = Step::Kind::Change;
    step.differences.push_back(std::move(change));
}

// Adds a line for each job that is to be written with canaries and cannot have any.
void add_canary_obstacle(const Step& step, std::vector<std::string>& out) {
    const bool is_written = step.kind == Step::Kind::Create || step.kind == Step::Kind::Change;
    if (!is_written || canaries_in(step.job.json).canary == 0) return;
    const auto spec =
        api::parse_job(nlohmann::json(step.job.json));  // The agent reports other faults.
    const auto obstacle = spec ? job::canary_obstacle(*spec) : std::string{};
    if (!obstacle.empty()) out.push_back(fmt::format("{}: {}", step.name, obstacle));
}

bool asks_for_canaries(const CanaryFlags& flags) {
    return flags.has_replicas && canary_flag_value(flags.replicas) != 0;
}

// For a plan in which no service gets canaries.
Outcome<void> report_unused_canary_flags(Context& context, const CanaryFlags& flags,
                                         bool has_release) {
    const bool is_asked = asks_for_canaries(flags);
    if (flags.has_weight && !is_asked && has_release) {
        return failed(
            {Exit::Usage, {}, "--weight: no service has canaries", "--canary 1 --weight 10"});
    }
    if (is_asked || flags.has_weight) {
        warn(context, "no canaries are started, because no running service gets a new version");
    }
    return {};
}

}  // namespace

void add_canary_flags(Command& command, CanaryFlags& flags) {
    command
        .add_option("--canary", flags.replicas,
                    "start only N replicas of each changed service, beside the old ones, until "
                    "'shoal promote'; 0 overrides the file")
        .type_name("N")
        .when_given([raw = &flags] { raw->has_replicas = true; });
    command
        .add_option(
            "--weight", flags.weight,
            "percentage of new connections for the canaries; default: a replica's share each")
        .type_name("PERCENT")
        .when_given([raw = &flags] { raw->has_weight = true; });
}

Outcome<void> check_canary_flags(const CanaryFlags& flags) {
    const auto invalid = [](std::string what) {
        return failed({Exit::Usage, {}, std::move(what), "--canary 1 --weight 10"});
    };
    if (flags.has_replicas && canary_flag_value(flags.replicas) > job::kReplicasMax) {
        return invalid("--canary: '" + flags.replicas + "' is not a number from 0 to 10000");
    }
    const auto weight = canary_flag_value(flags.weight);
    if (flags.has_weight && (weight == 0 || weight > job::kCanaryWeightMax)) {
        return invalid("--weight: '" + flags.weight + "' is not a number from 1 to 99");
    }
    return {};
}

Outcome<void> plan_canaries(Context& context, const compose::Project& project,
                            const CanaryFlags& flags, std::vector<Step>& steps) {
    bool has_any = false;
    bool has_other_release = false;
    std::vector<std::string> obstacles;
    for (Step& step : steps) {
        const bool is_released = changes_containers(step) || has_canaries(step.there);
        const job::Hold hold = canaries_for(step, flags);
        const bool is_exempt = hold.canary == 0 || !is_released || is_one_off(project, step);
        if (step.kind != Step::Kind::Remove && is_released) {
            set_step_canaries(step, is_exempt ? job::Hold{} : hold);
            has_any = has_any || !is_exempt;
            has_other_release = has_other_release || is_exempt;
        } else if (hold.canary == 0) {
            set_step_canaries(step, hold);
        }
        add_canary_obstacle(step, obstacles);
    }
    const auto wanted = "bring up project '" + project.name + "'";
    if (!obstacles.empty()) {
        return failed({Exit::Failed, wanted, join(obstacles, "\n"),
                       "release that service without canaries first: shoal up --canary 0 SERVICE"});
    }
    if (!has_any) return report_unused_canary_flags(context, flags, has_other_release);
    return {};
}

}  // namespace shoal::cli
