#include "node/compose/batch.h"

#include "node/job/cron.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

// Swarm retries without a limit. A node gives up on other jobs after as many restarts.
constexpr std::uint32_t kImpliedRetries = 5;

bool has_content(const Value& value) {
    return is_said(value) && !is_empty_text(value);
}

void check_job_entry(const Member& entry, Problems& problems) {
    if (entry.value.kind != Value::Kind::Map) return;  // The reader of services reports that.
    const auto& triggers = at(entry.value, "triggers");
    if (!is_said(at(triggers, "manual")) && !is_said(at(triggers, "schedule"))) {
        problems.add(is_said(triggers) ? triggers.mark : entry.mark,
                     "jobs." + entry.key +
                         ": a job needs 'triggers', such as {manual: true} or "
                         "{schedule: [\"0 2 * * *\"]}");
    }
    if (const auto& extends = at(entry.value, "extends"); is_said(extends)) {
        problems.add(extends.mark,
                     "extends: a job cannot extend a service; use a YAML anchor instead");
    }
}

// Reads a key that has one of two values, of which the first is the default.
bool is_second_choice(const Member& member, const std::string& first, const std::string& second,
                      Problems& problems) {
    const Value& value = member.value;
    if (has_content(value) && value.text != first && value.text != second) {
        problems.unfit(value, member.key, first + " or " + second);
    }
    return value.text == second;
}

job::Concurrency read_concurrency(const Value& value, Problems& problems) {
    if (value.text == "queue") return job::Concurrency::Queue;
    if (value.text == "replace") return job::Concurrency::Replace;
    if (has_content(value) && value.text != "forbid") {
        problems.unfit(value, "concurrency", "forbid, queue or replace");
    }
    return job::Concurrency::Forbid;
}

void read_cron_text(const Value& value, job::Schedule& out, Problems& problems) {
    const auto text = read_text(value, "cron", problems);
    if (!text) return;
    out.cron = *text;
    if (const auto cron = job::parse_cron(*text); !cron) {
        problems.add(value.mark, "cron: " + cron.error().detail);
    }
}

void read_schedule_key(const Member& member, job::Schedule& out, Problems& problems) {
    if (member.key == "cron") {
        read_cron_text(member.value, out, problems);
    } else if (member.key == "timezone") {
        if (!has_content(member.value)) return;
        out.timezone = member.value.text;
        if (const auto named = job::validate_zone_name(out.timezone); !named) {
            problems.add(member.value.mark, "timezone: " + named.error().detail);
        }
    } else if (member.key == "concurrency") {
        out.concurrency = read_concurrency(member.value, problems);
    } else if (member.key == "missed_fires") {
        const bool skips = is_second_choice(member, "one", "skip", problems);
        out.missed_fires = skips ? job::MissedFires::Skip : job::MissedFires::One;
    } else if (!member.key.starts_with("x-")) {
        problems.add(member.mark,
                     "unknown key " + shown(member.key) +
                         " in schedule; valid keys are cron, timezone, concurrency, missed_fires");
    }
}

job::Schedule read_schedule_entry(const Value& value, Problems& problems) {
    job::Schedule out;
    if (value.kind != Value::Kind::Map) {
        read_cron_text(value, out, problems);
    } else if (value.find("cron") == nullptr) {
        problems.add(value.mark,
                     "schedule: 'cron' is missing; a valid example is {cron: \"0 2 * * *\"}");
    }
    for (const auto& member : value.members) {
        read_schedule_key(member, out, problems);
    }
    return out;
}

// `triggers` and `x-shoal` have the same two keys.
void read_triggers(const Value& keys, job::Spec& out, Problems& problems) {
    if (const auto& manual = at(keys, "manual"); is_said(manual)) {
        const bool is_manual = read_truth(manual, "manual", problems).value_or(true);
        out.manual = is_manual ? job::ManualStart::Only : job::ManualStart::Forbidden;
    }
    const auto& schedule = at(keys, "schedule");
    if (!is_said(schedule)) return;
    if (!out.schedule.empty()) {
        problems.add(schedule.mark,
                     "schedule: it is set in both 'triggers' and 'x-shoal'; remove one of them");
    }
    if (schedule.kind != Value::Kind::List) {
        out.schedule.push_back(read_schedule_entry(schedule, problems));
    } else if (schedule.items.empty()) {
        problems.add(schedule.mark,
                     "schedule: the list is empty; a valid example is [\"0 2 * * *\"]");
    }
    for (const auto& item : schedule.items) {
        out.schedule.push_back(read_schedule_entry(item, problems));
    }
}

void remark_on_intervals(const Service& service, std::vector<Problem>& remarks) {
    const auto is_interval_with_zone = [](const job::Schedule& schedule) {
        const auto cron = job::parse_cron(schedule.cron);
        return cron && cron->interval != 0 && schedule.timezone != job::kUtc;
    };
    if (std::ranges::none_of(service.job.schedule, is_interval_with_zone)) return;
    remarks.push_back(
        {service.mark, "services." + service.name +
                           ": '@every' counts from midnight UTC in every time zone; "
                           "for a local time, use an expression such as '0 0 * * *'"});
}

void read_job_mode(const Value& mode, const Surroundings& around, Service& out) {
    if (mode.text != "replicated-job" && mode.text != "global-job") return;
    const Path path{"services", out.name, "deploy", "mode"};
    if (auto left_out = left_out_on_request(path, mode.mark, around.ignored)) {
        out.findings.push_back(std::move(*left_out));
        return;
    }
    out.job.batch.enabled = true;
    out.job.global = mode.text == "global-job";
}

std::optional<std::uint32_t> read_batch_count(const Value& value, std::string_view key,
                                              std::uint32_t max, Problems& problems) {
    if (!has_content(value)) return std::nullopt;
    return static_cast<std::uint32_t>(read_number(value, key, max, problems).value_or(0));
}

void read_batch_options(const Value& ours, Service& out, Problems& problems) {
    const auto count = [&](const char* key, std::uint32_t max) {
        const auto number = read_batch_count(at(ours, key), key, max, problems);
        if (number) out.job.batch.enabled = true;
        return number;
    };
    out.job.batch.parallelism = count("parallelism", job::kReplicasMax).value_or(0);
    out.job.batch.retries = count("retries", job::kBatchRetriesMax).value_or(0);
    if (const auto completions = count("completions", job::kReplicasMax)) {
        if (*completions == 0 && problems.empty()) {
            problems.unfit(at(ours, "completions"), "completions", "a number from 1 to 10000");
        }
        if (out.says_replicas && out.job.replicas != *completions) {
            problems.add(at(ours, "completions").mark,
                         "completions: conflicts with the number of replicas; remove one of them");
        }
        out.job.replicas = *completions;
        out.says_replicas = true;
    }
    const auto& timeout = at(ours, "timeout");
    if (!has_content(timeout)) return;
    const auto ms = parse_span(timeout.text);
    if (!ms || *ms > std::numeric_limits<std::uint32_t>::max()) {
        problems.unfit(timeout, "timeout", "a duration of at most 49 days, such as 1h30m");
        return;
    }
    out.job.batch.enabled = true;
    out.job.batch.timeout_ms = static_cast<std::uint32_t>(*ms);
}

// A batch has retries instead of a restart policy.
void turn_restart_into_retries(const Value& keys, Service& out, Problems& problems,
                               std::vector<Problem>& remarks) {
    const auto policy = std::exchange(out.job.restart, job::RestartPolicy::Never);
    if (policy == job::RestartPolicy::Never) return;
    const auto& swarm = at(at(keys, "deploy"), "restart_policy");
    const auto& source = is_said(swarm) ? swarm : at(keys, "restart");
    if (policy == job::RestartPolicy::Always && !is_said(swarm)) {
        problems.unfit(source, "restart",
                       "no or on-failure, because a batch or scheduled job runs to completion");
        return;
    }
    // The remark that the count of "on-failure:3" is ignored does not hold for a batch.
    std::erase_if(remarks, [&](const Problem& remark) { return remark.mark == source.mark; });
    if (has_content(at(at(keys, "x-shoal"), "retries"))) return;
    Value limit = at(swarm, "max_attempts");
    if (const auto colon = source.text.find(':'); colon != std::string::npos) {
        limit = Value{Value::Kind::Text, source.mark, source.text.substr(colon + 1)};
    }
    const auto retries = read_batch_count(limit, "retry count", job::kBatchRetriesMax, problems);
    out.job.batch.retries = retries.value_or(kImpliedRetries);
    if (retries) return;
    remarks.push_back({source.mark, "services." + out.name +
                                        ": a replica that fails is retried 5 times; set "
                                        "'x-shoal.retries' for another number"});
}

}  // namespace

std::set<std::string> move_jobs_to_services(Value& root, Problems& problems) {
    std::set<std::string> moved;
    const Value jobs = at(root, "jobs");
    std::erase_if(root.members, [](const Member& member) { return member.key == "jobs"; });
    if (is_said(jobs) && jobs.kind != Value::Kind::Map) {
        problems.unfit(jobs, "jobs", "a map, such as NAME: {image: ..., triggers: {manual: true}}");
    }
    if (jobs.members.empty()) return moved;
    if (root.find("services") == nullptr) root.members.push_back({"services", jobs.mark, Value{}});
    Value& services = std::find_if(root.members.begin(), root.members.end(), [](const Member& one) {
                          return one.key == "services";
                      })->value;
    if (!is_said(services)) services = Value{Value::Kind::Map, jobs.mark};
    for (const Member& entry : jobs.members) {
        if (services.find(entry.key) != nullptr) {
            problems.add(entry.mark, "job " + shown(entry.key) +
                                         " has the name of a service; rename one of them");
            continue;
        }
        check_job_entry(entry, problems);
        services.members.push_back(entry);
        moved.insert(entry.key);
    }
    return moved;
}

void name_job_entries(const std::set<std::string>& jobs, std::vector<Problem>& messages) {
    constexpr std::string_view kGroup = "services.";
    for (Problem& message : messages) {
        const auto begin = message.what.find(kGroup);
        if (begin == std::string::npos || (begin != 0 && message.what[begin - 1] != ' ')) continue;
        const std::string rest = message.what.substr(begin + kGroup.size());
        const auto is_named = [&](const std::string& name) {
            return rest.starts_with(name) && rest.find_first_of(".:; ", name.size()) == name.size();
        };
        if (std::any_of(jobs.begin(), jobs.end(), is_named)) {
            message.what.resize(begin);
            message.what.append("jobs.").append(rest);
        }
    }
}

void name_job_entries(const std::set<std::string>& jobs, Project& project) {
    name_job_entries(jobs, project.remarks);
    for (Service& service : project.services) {
        service.is_job = jobs.contains(service.name);
        name_job_entries(jobs, service.privileges);
    }
    for (Finding& finding : project.findings) {
        if (is_of_a_service(finding) && jobs.contains(finding.path[1])) finding.path[0] = "jobs";
    }
}

void read_batch(const Value& keys, const Surroundings& around, Service& out, Problems& problems,
                std::vector<Problem>& remarks) {
    const auto& mode = at(at(keys, "deploy"), "mode");
    const bool had_replicas_and_global = out.job.global && out.says_replicas;  // already reported
    read_job_mode(mode, around, out);
    read_triggers(at(keys, "triggers"), out.job, problems);
    read_triggers(at(keys, "x-shoal"), out.job, problems);
    if (out.job.manual == job::ManualStart::Only && !out.job.schedule.empty()) {
        out.job.manual = job::ManualStart::Allowed;  // "manual: true" beside a schedule
    }
    remark_on_intervals(out, remarks);
    read_batch_options(at(keys, "x-shoal"), out, problems);
    if (!job::is_batch(out.job)) return;
    if (out.job.global && out.says_replicas && !had_replicas_and_global) {
        problems.add(mode.mark,
                     "deploy.mode: a global job has one replica on each node; remove this key, or "
                     "the number of replicas or completions");
    }
    // The file decides how the work is divided, whatever `shoal scale` has set.
    out.says_replicas = !out.job.global;
    turn_restart_into_retries(keys, out, problems, remarks);
    if (const auto valid = job::validate_batch(out.job); !valid && problems.empty()) {
        problems.add(out.mark, shown(out.name) + ": " + valid.error().detail);
    }
}

void check_batches(Project& project, Problems& problems) {
    std::set<std::string> batches;
    std::set<std::string> triggered;
    for (const Service& service : project.services) {
        if (job::is_batch(service.job)) batches.insert(service.name);
        if (job::has_trigger(service.job)) triggered.insert(service.name);
    }
    for (const Service& service : project.services) {
        if (triggered.contains(service.name)) continue;
        for (const Dependency& dependency : service.after) {
            if (!triggered.contains(dependency.service)) continue;
            problems.add(dependency.mark,
                         shown(dependency.service)
                             .append(" runs only on its schedule or on request, so a service "
                                     "cannot depend on it; remove the dependency or the trigger"));
        }
    }
    std::erase_if(project.findings, [&](const Finding& finding) {
        return finding.path.size() > 2 && finding.path.back() == "max_attempts" &&
               batches.contains(finding.path[1]);
    });
}

}  // namespace shoal::compose
