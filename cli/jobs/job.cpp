// `shoal job ls|inspect|scale|rm`. `apply` and `run` have their own files.
#include "cli/jobs/job.h"

#include "cli/data/callers.h"
#include "cli/data/volume_recovery.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/jobs/apply.h"
#include "cli/jobs/conflict.h"
#include "cli/jobs/hooks.h"
#include "cli/jobs/manual_run.h"
#include "cli/jobs/named_jobs.h"
#include "cli/jobs/release.h"
#include "cli/jobs/replicas.h"
#include "cli/text/duration.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "cli/text/tones.h"
#include "node/api/job_json.h"
#include "node/api/values.h"
#include "node/base/ascii.h"
#include "node/job/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <memory>
#include <string_view>
#include <utility>

namespace shoal::cli {
namespace {

Outcome<View> job_list(Context& context) {
    const auto jobs = fetch_jobs(context.client);
    if (!jobs) return failed(jobs.error());
    Table table{{"NAME", "IMAGE", "REPLICAS", "PENDING", "GENERATION", "NOTE"}};
    for (const auto& job : *jobs) {
        table.row({{job.name},
                   {short_image(job.image)},
                   replicas_cell(job.healthy, job.replicas),
                   {std::to_string(job.pending), job.pending > 0 ? Tone::Warning : Tone::Plain},
                   {std::to_string(job.generation)},
                   job.conflict ? Cell{"CONFLICT", Tone::Bad}
                                : Cell{expiry_note(job, context.world.wall())}});
    }
    return View{json_of(*jobs), column(*jobs, &JobLine::name), context.printed(table), {}};
}

// "volume shop_data at /data, read only"; a file has no source.
std::string line_of_mount(const api::JobMount& mount) {
    auto out = mount.type + " " + mount.source;
    if (!mount.device.empty()) out = trimmed(out) + " (" + mount.device + ")";
    if (!mount.subpath.empty()) out = trimmed(out) + ", subpath " + mount.subpath;
    return trimmed(out) + " at " + mount.target + (mount.in_memory ? ", in memory" : "") +
           (mount.read_only ? ", read only" : "");
}

std::string line_of_file(const api::MountedFile& file) {
    return file.target + (file.secret ? ", a secret" : "");
}

// "readiness: HTTP 8080/ready, every 10s"
std::string line_of_probe(const api::JobProbe& probe) {
    const std::chrono::milliseconds interval{probe.interval_ms};
    return fmt::format("{}: {}, every {}", probe.type, join(probe.test, " "), time_span(interval));
}

// "proxy (sidecar): envoy:1.31 envoy -c /etc/envoy.yaml"
std::string line_of_container(const Received<api::JobContainer>& container) {
    std::vector<std::string> words{short_image(container.image)};
    for (const char* key : {"entrypoint", "command"}) {
        std::ranges::copy(texts_at(container.json, key), std::back_inserter(words));
    }
    return fmt::format("{} ({}): {}", container.name, container.role, join(words, " "));
}

std::string line_of_item(std::string_view list, const Json& item) {
    if (item.is_string()) return item.get<std::string>();
    if (list == "containers") return line_of_container(Received<api::JobContainer>(item));
    const auto container = text_at(item, "container");
    const auto where = container.empty() ? std::string{} : ", in " + container;
    if (list == "probes") return line_of_probe(api::read_response<api::JobProbe>(item)) + where;
    if (item.contains("source"))
        return line_of_mount(api::read_response<api::JobMount>(item)) + where;
    if (item.contains("target"))
        return line_of_file(api::read_response<api::MountedFile>(item)) + where;
    return dump(item);
}

// A member of a job as one cell; nothing for what is not set, as 0 cores and 0 bytes are not.
std::string setting_of(const Json& job, const char* name) {
    const auto& value = member(job, name);
    if (value == 0) return {};
    if (value.is_number() && std::string_view{name}.starts_with("memory")) {
        return human_size(count_at(job, name));
    }
    if (value.is_string()) return value.get<std::string>();
    if (value.is_null() || value.empty()) return {};
    if (!value.is_array() && !value.is_object()) return dump(value);
    std::vector<std::string> lines;
    for (const auto& item : value.items()) {
        auto text = line_of_item(name, item.value());
        lines.push_back(value.is_object() ? item.key() + "=" + text : std::move(text));
    }
    return join(lines, "\n");
}

std::string jobs_before(const Job& job) {
    std::vector<std::string> lines;
    for (const auto& one : job.after) {
        lines.push_back(one.job + " is " + one.condition + (one.required ? "" : ", if it exists"));
    }
    return join(lines, "\n");
}

// What differs from the usual, and what people look for: what happens when a replica ends or is out
// of reach.
std::vector<const char*> members_to_show(const Job& job) {
    std::vector<const char*> out;
    static const job::Spec kAny{};
    job::each_member(kAny, [&](const job::Member& row, const auto&...) {
        const std::string_view name = row.name;
        if (name == "name" || name == "replicas" || name == "after") return;  // shown otherwise
        const bool always = name == "restart" || name == "on_partition";
        if (always || member(job.json, row.name) != usual(row.name)) out.push_back(row.name);
    });
    return out;
}

// What the check of each replica said last, of those that have one.
std::string checks(const Context& context, const Job& job) {
    Table table{{"SLOT", "CHECK", "FAILED", "LAST OUTPUT"}};
    table.wrap_last_column(context.width());
    bool any = false;
    for (const auto& slot : job.slots) {
        if ((slot.health.empty() || slot.health == "none") && slot.check_output.empty()) continue;
        any = true;
        table.row({{std::to_string(slot.index)},
                   slot_cell(slot.health),
                   {std::to_string(slot.check_failures)},
                   {slot.check_output}});
    }
    return any ? "\n" + context.printed(table) : std::string{};
}

std::string detail(const Context& context, const Job& job) {
    Table table;
    table.row({{"name"}, {job.name}});
    table.row({{"replicas"}, replicas_cell(job.healthy, job.replicas)});
    table.row({{"generation"}, {std::to_string(job.generation)}});
    if (job.conflict) {
        table.row(
            {{"conflict"}, {"CONFLICT: " + conflict_of(job, context.world.wall()), Tone::Bad}});
    }
    if (!job.expires.empty()) table.row({{"expires"}, {job.expires}});
    if (const Cell release = release_cell(or_empty(job.release)); !release.text.empty()) {
        table.row({{"release"}, release});
    }
    for (const char* shown : members_to_show(job)) {
        auto text = setting_of(job.json, shown);
        if (!text.empty()) table.row({{shown}, {std::move(text)}});
    }
    if (auto before = jobs_before(job); !before.empty()) table.row({{"after"}, {before}});
    Table slots{{"SLOT", "STATE", "NODE", "AGE", "RESTARTS", "EPOCH", "PORTS", "DETAIL"}};
    slots.wrap_last_column(context.width());
    for (const auto& slot : job.slots) {
        slots.row({{std::to_string(slot.index)},
                   slot_cell(slot.state),
                   {slot.node},
                   {age_of(slot.since, context.world.wall())},
                   {std::to_string(slot.restarts)},
                   {std::to_string(slot.epoch)},
                   {ports_of(slot)},
                   {slot.detail.text}});
    }
    return context.printed(table) + "\n" + context.printed(slots) + checks(context, job);
}

Outcome<Exit> scale(Context& context, const std::string& text) {
    const auto word = parse_scale(text);
    if (!word) return failed(word.error());
    return send_write(context, scale_request(*word), word->name,
                      fmt::format("job '{}' scaled to {}", printable(word->name), word->replicas));
}

Outcome<Exit> remove_by_name(Context& context, const std::string& name) {
    auto request = removal_request(name);
    warn_of_deleted_data(context, anonymous_volumes_of(context, std::vector<std::string>(1, name)));
    warn_of_callers(context, std::vector<std::string>(1, name));
    const auto sure = confirm(context, request.wanted, "all its replicas stop");
    if (!sure) return failed(sure.error());
    auto deleted = send_write(context, std::move(request), name,
                              fmt::format("job '{}' deleted", printable(name)));
    if (!deleted) return deleted;
    const auto hooks = delete_hook_jobs_of(context, std::vector<std::string>(1, name));
    if (!hooks) return failed(hooks.error());
    return deleted;
}

// A global job has no slot for such a node, although its container may still run.
bool is_silent_node(Context& context, const std::string& name) {
    const auto nodes = fetch_nodes(context.client);
    if (!nodes) return false;
    return std::ranges::any_of(*nodes, [&](const api::Node& node) {
        return node.name == name && !api::is_present(node.standing) && node.standing != "left";
    });
}

Outcome<Replica> find_canary(const Replica& slot, const std::string& wanted) {
    auto canary = canary_of(slot);
    if (canary.canary) return canary;
    return failed({Exit::Failed, wanted, fmt::format("{}.{} has no canary", slot.job, slot.index),
                   "shoal ps " + slot.job});
}

}  // namespace

std::string job_word(std::string word) {
    std::replace(word.begin(), word.end(), '.', '-');
    return lower(word);
}

const Json& usual(const char* name) {
    static const Json all = api::to_json(job::Spec{}, [](const auto&...) {});
    return member(all, name);
}

std::string expiry_note(const api::JobSummary& job, WallTime now) {
    const auto expires = api::parse_time(job.expires);
    if (!expires) return {};
    if (job.expired) return "expired";
    return "expires in " + time_span(std::chrono::milliseconds{expires->ms - now.ms});
}

Outcome<View> job_view(Context& context, const std::string& name) {
    const auto job = fetch_named_job(context, job_word(name), "inspect job '" + name + "'");
    if (!job) return failed(job.error());
    return View{job->json, {job->name}, detail(context, *job), {}};
}

ReplicaWord replica_word(const std::string& word) {
    const auto at = word.find('@');
    if (at != std::string::npos && at > 0) {
        return {job_word(word.substr(0, at)), {}, word.substr(at + 1)};
    }
    const auto dot = word.rfind('.');
    auto number = dot == std::string::npos ? std::string{} : word.substr(dot + 1);
    const bool canary = number.ends_with(kCanarySuffix);
    if (canary) number.resize(number.size() - kCanarySuffix.size());
    const auto slot = parse_number(number);
    if (!slot || dot == 0) return {job_word(word), {}, {}};
    return {job_word(word.substr(0, dot)), slot, {}, canary};
}

Outcome<Replica> find_replica(Context& context, const ReplicaWord& word,
                              const std::string& wanted) {
    const auto answer = fetch_named_job(context, word.job, wanted);
    if (!answer) return failed(answer.error());
    const auto slots = slots_of(*answer);
    for (const auto& slot : slots) {
        const bool same = word.slot ? slot.index == *word.slot : slot.of == word.node;
        if (same && word.canary) return find_canary(slot, wanted);
        if (same) return slot;
    }
    if (!word.slot && is_silent_node(context, word.node)) {
        return failed({Exit::Failed, wanted, "the agent of node " + word.node + " does not answer",
                       "shoal node inspect " + word.node});
    }
    return failed(
        {Exit::Failed, wanted,
         word.slot ? fmt::format("job '{}' has {}, numbered from 0", word.job,
                                 counted(slots.size(), "replica"))
                   : fmt::format("job '{}' has no replica for a node '{}'", word.job, word.node),
         "shoal ps " + word.job});
}

Outcome<ScaleWord> parse_scale(const std::string& word) {
    const auto equals = word.rfind('=');
    const auto replicas =
        equals == std::string::npos ? std::nullopt : parse_number(word.substr(equals + 1));
    if (!replicas || equals == 0) {
        return failed({Exit::Usage, "scale '" + word + "'", "expected NAME=N", "web=4"});
    }
    return ScaleWord{job_word(word.substr(0, equals)), *replicas};
}

Request scale_request(const ScaleWord& word) {
    // A larger number must not wrap around to a number that the agent accepts.
    const auto replicas =
        static_cast<std::uint32_t>(std::min<std::uint64_t>(word.replicas, UINT32_MAX));
    return request_for(api::kScaleJob, {.wanted = "scale job '" + word.name + "'",
                                        .name = word.name,
                                        .body = {replicas, word.separate_volumes}});
}

Request removal_request(const std::string& name) {
    return request_for(api::kRemoveJob, {"delete job '" + name + "'", name});
}

Outcome<JobWrite> send_job_write(Context& context, Request request) {
    return received<JobWrite>(context.client.call(write_request(context, std::move(request))));
}

Outcome<JobWrite> create_job(Context& context, const std::string& wanted, Json job,
                             const std::string& submission) {
    const auto name = text_at(job, "name");
    auto request = request_for(api::kPutJob, {.wanted = wanted,
                                              .name = name,
                                              .query = {.create = {.if_absent = true}},
                                              .body = {.job = std::move(job)}});
    request.query.emplace_back("submission", submission);
    auto answer = send_job_write(context, std::move(request));
    if (answer) warn_of(context, {answer->written});
    return answer;
}

void add_job_commands(Program& program) {
    auto& group = program.group("job", "manage jobs");
    add_apply_command(program, group);
    add_manual_run_command(program, group);
    program.command(group, "ls", "list jobs",
                    [](Context& context) { return show(context, job_list); }, {.watch = true});

    auto name = std::make_shared<std::string>();  // one command runs, so one word serves all
    auto inspect =
        program.command(group, "inspect", "show detailed information about a job and its replicas",
                        [name](Context& context) {
                            return show(context, [&](Context& c) { return job_view(c, *name); });
                        },
                        {.watch = true, .objects = Objects::Jobs});
    inspect.add_option("NAME", *name, "name of the job").required();

    auto scaling = program.command(group, "scale", "set the number of replicas of a job",
                                   [name](Context& context) { return scale(context, *name); },
                                   {.acks = true, .objects = Objects::Jobs});
    scaling.add_option("NAME=N", *name, "job and its new number of replicas").required();

    auto removal =
        program.command(group, "rm", "delete a job and stop its replicas",
                        [name](Context& context) { return remove_by_name(context, *name); },
                        {.acks = true, .objects = Objects::Jobs});
    removal.add_option("NAME", *name, "name of the job").required();
}

}  // namespace shoal::cli
