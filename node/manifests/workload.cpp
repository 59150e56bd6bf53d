#include "node/manifests/workload.h"

#include "node/base/ascii.h"
#include "node/compose/deadline.h"
#include "node/job/cron.h"
#include "node/manifests/pod.h"
#include "node/manifests/selector.h"

#include <algorithm>
#include <utility>

namespace shoal::manifests {
namespace {

constexpr const char* kIndexTemplate = "{{.Replica.Index}}";
constexpr std::uint32_t kBackoffLimit = 6;
constexpr std::uint32_t kKeptMinSeconds = 60;         // so that `up` sees the result of a Job
constexpr std::uint32_t kSpanMaxSeconds = 4'000'000;  // Milliseconds have 32 bits.

// A number of replicas, or a percentage of `total`.
std::uint32_t replica_count(const Field& field, std::string_view fallback, std::uint32_t total,
                            bool round_up) {
    const auto text = field.text(fallback);
    if (!text.ends_with('%'))
        return field.number(parse_number<std::uint32_t>(fallback).value_or(0));
    const auto percent = parse_number<std::uint16_t>(text.substr(0, text.size() - 1));
    if (!percent) field.expected("a number or a percentage, such as 1 or 25%");
    return (total * percent.value_or(0) + (round_up ? 99 : 0)) / 100;
}

void set_update_order(std::uint32_t surge, std::uint32_t unavailable, job::UpdatePolicy& out) {
    out.order = surge == 0 ? job::UpdateOrder::StopFirst : job::UpdateOrder::StartFirst;
    out.parallelism = std::clamp(surge == 0 ? unavailable : surge, 1U, job::kReplicasMax);
}

void read_deployment(const Field& spec, job::Spec& out) {
    const Field rolling = spec["strategy"]["rollingUpdate"];
    const auto total = std::max(out.replicas, 1U);
    const auto surge = replica_count(rolling["maxSurge"], "25%", total, true);
    const auto unavailable = replica_count(rolling["maxUnavailable"], "25%", total, false);
    if (spec["strategy"]["type"].choice("RollingUpdate Recreate") == "Recreate") {
        out.update.order = job::UpdateOrder::StopFirst;
        out.update.parallelism = 0;
    } else if (!rolling.is_empty()) {
        set_update_order(surge, unavailable, out.update);
    }
    spec.refuse_keys("paused", "'shoal up' would release the change; remove it");
}

std::uint32_t read_progress_deadline(const Field& deadline) {
    constexpr std::uint32_t kSecondsMax = compose::kDeadlineMaxMs / 1000;
    const auto seconds = deadline.number();
    if (seconds == Field::kNumberMax) return 0;  // Kubernetes writes this for no deadline.
    if (seconds > kSecondsMax) deadline.remark("the deadline is shortened to 24 hours");
    return 1000 * std::min(seconds, kSecondsMax);
}

// Of a StatefulSet or a DaemonSet, whose replicas are replaced in place by default.
void read_update_strategy(const Field& strategy, job::Spec& out) {
    if (strategy["type"].choice("RollingUpdate OnDelete") == "OnDelete") {
        strategy["type"].refuse("'shoal up' replaces the replicas at once; use RollingUpdate");
    }
    const Field rolling = strategy["rollingUpdate"];
    const auto total = std::max(out.replicas, 1U);
    const auto surge = out.global ? replica_count(rolling["maxSurge"], "0", total, true) : 0;
    set_update_order(surge, replica_count(rolling["maxUnavailable"], "1", total, true), out.update);
    rolling.refuse_keys("partition=0", "'shoal up' replaces all replicas; remove it");
}

void read_stateful_set(const Field& spec, const Inventory& inventory, Workload& out) {
    job::Spec& wanted = out.service.job;
    const auto& name = out.object->name;
    read_update_strategy(spec["updateStrategy"], wanted);
    wanted.ordered_start =
        spec["podManagementPolicy"].choice("OrderedReady Parallel") != "Parallel";
    out.pod_name = name + "-" + kIndexTemplate;
    out.own_labels = {{"apps.kubernetes.io/pod-index", kIndexTemplate},
                      {"statefulset.kubernetes.io/pod-name", out.pod_name}};
    wanted.container.templates = true;
    wanted.container.process.hostname = out.pod_name;
    wanted.container.process.domainname = domain_of(spec["serviceName"], inventory.name_space);
    spec["ordinals"].refuse_keys("start=0", "replicas are numbered from 0; remove it");
    spec["persistentVolumeClaimRetentionPolicy"].ignore_keys("whenDeleted=Retain whenScaled=Retain",
                                                             "volumes stay until you remove them");
    for (const Field& claim : spec["volumeClaimTemplates"].items()) {
        claim.accept_keys("apiVersion kind status");
        accept_metadata(claim["metadata"]);
        report_annotations(claim["metadata"]);
        read_claim_template(claim["spec"]);
        const auto own = claim["metadata"]["name"].required_text();
        out.claim_templates[own].mount = {
            .source = join({inventory.project + "_" + own, name}, "-"), .copy = false};
    }
}

// A selector must match the template, and has no other effect.
void check_selector(const Field& selector, const Workload& workload) {
    const bool is_map = workload.object->kind == "ReplicationController";
    if (!selects(is_map ? read_label_map(selector) : read_selector(selector), workload.labels)) {
        selector.error("it does not match the labels of the template; make them agree");
    }
}

void read_controller(const Field& spec, const Inventory& inventory, Workload& out) {
    const auto& kind = out.object->kind;
    job::Spec& wanted = out.service.job;
    check_selector(spec["selector"], out);
    (void)out.pod["restartPolicy"].choice("Always");
    wanted.global = kind == "DaemonSet";
    if (!wanted.global) {
        const auto least = inventory.min_replicas.find(kind + "/" + out.object->name);
        out.service.says_replicas = static_cast<bool>(spec["replicas"]);
        wanted.replicas = spec["replicas"].number(
            least == inventory.min_replicas.end() ? 1 : least->second, job::kReplicasMax);
    }
    if (const auto ms = spec["minReadySeconds"].seconds_as_ms(); ms != 0)
        wanted.update.delay_ms = ms;
    spec.ignore_keys("revisionHistoryLimit=10", "shoal keeps its own history of releases");
    if (kind == "Deployment") {
        read_deployment(spec, wanted);
        out.deadline_ms = read_progress_deadline(spec["progressDeadlineSeconds"]);
    }
    if (kind == "StatefulSet") read_stateful_set(spec, inventory, out);
    if (wanted.global) read_update_strategy(spec["updateStrategy"], wanted);
}

void read_deadline(const Field& deadline, job::BatchOptions& out) {
    const auto ms = 1000 * deadline.number(0, kSpanMaxSeconds);
    if (ms != 0 && (out.timeout_ms == 0 || ms < out.timeout_ms)) out.timeout_ms = ms;
}

void read_batch(const Field& spec, Workload& out) {
    job::Spec& wanted = out.service.job;
    (void)out.pod["restartPolicy"].choice("Never OnFailure");
    const auto parallelism = spec["parallelism"].number(1, job::kReplicasMax);
    wanted.replicas = spec["completions"].number(parallelism, job::kReplicasMax);
    wanted.restart = job::RestartPolicy::Never;
    wanted.batch.enabled = true;
    wanted.batch.parallelism = parallelism < wanted.replicas ? parallelism : 0;
    const Field limit =
        spec[spec["backoffLimitPerIndex"] ? "backoffLimitPerIndex" : "backoffLimit"];
    wanted.batch.retries = std::min(limit.number(kBackoffLimit), job::kBatchRetriesMax);
    if (limit.number() > job::kBatchRetriesMax)
        limit.remark("a replica is retried at most 100 times");
    read_deadline(out.pod["activeDeadlineSeconds"], wanted.batch);
    if (const Field deadline = spec["activeDeadlineSeconds"]) {
        read_deadline(deadline, wanted.batch);
        deadline.remark("the limit applies to each attempt, and not to all of them together");
    }
    out.service.says_replicas = true;
    if (spec["suspend"].flag() || parallelism == 0) wanted.replicas = 0;
    out.own_labels = {{"job-name", out.object->name},
                      {"batch.kubernetes.io/job-name", out.object->name}};
    if (spec["completionMode"].choice("NonIndexed Indexed") == "Indexed") {
        wanted.container.templates = true;
        wanted.container.process.hostname = out.object->name + "-" + kIndexTemplate;
        out.own_labels[kCompletionIndex] = kIndexTemplate;
    }
    spec.accept_keys("backoffLimit selector manualSelector");
    spec.ignore_keys("podReplacementPolicy", "a retry starts when the failed attempt has ended");
    spec.refuse_keys("podFailurePolicy successPolicy maxFailedIndexes managedBy scheduling",
                     "every replica must succeed within 'backoffLimit' retries; remove it");
}

void read_schedule(const Field& spec, job::Spec& out) {
    job::Schedule schedule{.cron = spec["schedule"].required_text(),
                           .timezone = spec["timeZone"].text(job::kUtc)};
    if (is_listed(schedule.cron, "TZ=* CRON_TZ=*")) {
        const auto setting = schedule.cron.substr(0, schedule.cron.find(' '));
        schedule.timezone = setting.substr(setting.find('=') + 1);
        schedule.cron = std::string{trim(std::string_view{schedule.cron}.substr(setting.size()))};
    }
    std::ranges::replace(schedule.cron, '?', '*');
    if (const auto cron = job::parse_cron(schedule.cron); !cron && !schedule.cron.empty()) {
        spec["schedule"].error(cron.error().detail);
    }
    const Field policy = spec["concurrencyPolicy"];
    const auto concurrency = policy.choice("Allow Forbid Replace");
    if (concurrency == "Replace") schedule.concurrency = job::Concurrency::Replace;
    if (concurrency == "Allow") {
        schedule.concurrency = job::Concurrency::Queue;
        constexpr std::string_view kNoOverlap =
            "runs never overlap: a run that is due starts when the previous one has ended";
        if (policy) policy.warn(kNoOverlap);
        if (!policy) spec["schedule"].remark(kNoOverlap);
    }
    if (const Field deadline = spec["startingDeadlineSeconds"]; deadline.number() != 0) {
        schedule.missed_fires = job::MissedFires::Skip;
        deadline.remark("a run that was due while no node could start it is skipped");
    }
    if (spec["suspend"].flag()) out.replicas = 0;
    spec.ignore_keys("successfulJobsHistoryLimit failedJobsHistoryLimit",
                     "shoal keeps its own history of runs");
    out.schedule.push_back(std::move(schedule));
}

void read_cron_job(const Field& spec, Workload& out) {
    const Field job_template = spec["jobTemplate"];
    accept_metadata(job_template["metadata"]);
    report_annotations(job_template["metadata"]);
    read_batch(job_template["spec"], out);
    job_template["spec"].ignore_keys("ttlSecondsAfterFinished",
                                     "a run is kept until the next one starts");
    read_schedule(spec, out.service.job);
}

void read_single_job(const Field& spec, Workload& out) {
    read_batch(spec, out);
    if (const Field ttl = spec["ttlSecondsAfterFinished"]) {
        out.service.job.remove_after_ms =
            1000 * std::clamp(ttl.number(), kKeptMinSeconds, kSpanMaxSeconds);
    }
}

void read_single_pod(Workload& out) {
    const auto policy = out.pod["restartPolicy"].choice("Always OnFailure Never");
    if (policy == "OnFailure") out.service.job.restart = job::RestartPolicy::OnFailure;
    if (policy == "Never") out.service.job.restart = job::RestartPolicy::Never;
    out.pod_name = out.object->name;
    out.service.job.container.process.hostname = out.pod_name.substr(0, 63);
}

Field pod_template_of(const Object& object) {
    if (object.kind == "Pod") return object.root;
    const Field spec = object.root["spec"];
    return (object.kind == "CronJob" ? spec["jobTemplate"]["spec"] : spec)["template"];
}

}  // namespace

Workload read_workload(const Object& object, const Inventory& inventory) {
    report_annotations(object.open(), true);
    if (!std::ranges::all_of(split(object.name, '.'), is_dns_label)) {
        object.root["metadata"]["name"].expected(kDnsLabelRule);
    }
    const Field pod_template = pod_template_of(object);
    Workload out{&object, pod_template["metadata"], pod_template["spec"]};
    accept_metadata(out.metadata);
    report_annotations(out.metadata, true);
    out.labels = out.metadata["labels"].text_map();
    out.service.name = object.name;
    out.service.kind = object.kind;
    out.service.mark = object.root.mark();
    const Field spec = object.root["spec"];
    if (object.kind == "Pod") {
        read_single_pod(out);
    } else if (object.kind == "Job") {
        read_single_job(spec, out);
    } else if (object.kind == "CronJob") {
        read_cron_job(spec, out);
    } else {
        read_controller(spec, inventory, out);
    }
    if (!job::is_batch(out.service.job)) {
        out.pod.refuse_keys("activeDeadlineSeconds", "only a batch has a time limit; use a Job");
    }
    read_pod(inventory, out);
    read_protection_annotation(out);
    return out;
}

}  // namespace shoal::manifests
