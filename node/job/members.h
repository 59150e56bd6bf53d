// The members of a job, as people write them: each one row.
//
// From these tables follow the JSON of the API in both directions (node/api/job_json.h), what
// `shoal inspect` shows, the flags of `shoal run` (cli/deploy/job_flags.h) and the tables of
// docs/reference/api.md. node/job/README.md has the steps for adding a member.
#pragma once

#include "node/job/spec.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <type_traits>
#include <utility>

namespace shoal::job {

struct Member {
    const char* name;
    const char* help;                   // for docs/reference/api.md, and for the flag
    const char* flag = "";              // of `shoal run`, as "-u,--user"; empty: none
    const char* takes = "";             // what stands behind the flag
    std::uint32_t level = 0;  // set only while a supported release lacks it (node/base/level.h)
    bool is_confidential = false;
};

// Marks a member that can contain a password. Only those who may deploy the job can read it.
[[nodiscard]] constexpr Member confidential(Member member) {
    member.is_confidential = true;
    return member;
}

// How a member is written, where the type of its field does not say so.
namespace form {

struct Plain {};  // as the type of the field is

struct Cores {};  // "1.5", "500m"

struct Size {};  // "64MiB", or bytes

struct ProgramWords {};  // a list; "" for none at all (node/base/no_words.h)

struct Published {};  // "8080:80", of all ports those that are published

struct Exposed {};  // "80/udp", of all ports those for siblings

struct Constraints {};  // "node.zone != west"

struct Capabilities {};  // "NET_ADMIN" in any spelling

struct Octal {};  // "0644"

struct Span {};  // milliseconds; behind a flag "1m30s"

struct Ratio {};  // 0.25

struct Content {};  // of a file: text or base64

struct CheckTest {  // ["CMD", PROGRAM, WORD...]
    static constexpr auto kKinds = std::to_array<std::pair<const char*, HealthCheck::Kind>>({
        {"NONE", HealthCheck::Kind::Off},
        {"CMD", HealthCheck::Kind::Program},
        {"CMD-SHELL", HealthCheck::Kind::Shell},
        {"HTTP", HealthCheck::Kind::Http},
        {"HTTPS", HealthCheck::Kind::Https},
        {"TCP", HealthCheck::Kind::Tcp},
        {"GRPC", HealthCheck::Kind::Grpc},
    });
};

struct NewPrivileges {};  // true or false, or not said

struct Sparse {};  // an object of which only what differs from the default is said

// One of these words.
template <class T, std::size_t N>
struct Words {
    std::array<std::pair<const char*, T>, N> all;
};

template <class T, std::size_t N>
constexpr Words<T, N> words(const std::pair<const char*, T> (&all)[N]) {
    return {std::to_array(all)};
}

}  // namespace form

// `see(Member, form, field)` for each member, in the order of the documents.
// clang-format off

// An item of a list names its container only in a pod, so other jobs look as in older releases.
void see_container(auto& item, auto&& see) {
    if (std::is_const_v<std::remove_reference_t<decltype(item)>> && item.container.empty()) return;
    see(Member{"container", "name of an entry of the job's containers; default: the main container"}, form::Plain{}, item.container);
}

// Such a member is written only where it is set, because older agents refuse it.
void see_if_set(const Member& member, auto& flag, auto&& see) {
    if (std::is_const_v<std::remove_reference_t<decltype(flag)>> && !flag) return;
    see(member, form::Plain{}, flag);
}

void see_user_owned(auto& item, auto&& see) {
    see_if_set(Member{"user_owned", "give the file to the container's user if that user could not read it otherwise"}, item.user_owned, see);
}

// One member stands for two fields. The level of "none" is in newer.cpp.
void see_network(auto& wish, auto&& see) {
    NetworkMode mode = network_mode(wish);
    see(Member{"network", "network mode: default; host to use the node's network, where service names do not resolve; or none for a loopback interface only", "--network", "NETWORK"}, form::words<NetworkMode>({{"default", NetworkMode::Own}, {"host", NetworkMode::Host}, {"none", NetworkMode::None}}), mode);
    if constexpr (!std::is_const_v<std::remove_reference_t<decltype(wish)>>) {
        wish.host_network = mode == NetworkMode::Host;
        wish.no_network = mode == NetworkMode::None;
    }
}

void each_member(Is<ProcessWish> auto& wish, auto&& see) {
    constexpr form::Plain kPlain;
    see(Member{"user", "user to run as: USER or USER:GROUP, names or numbers; default: the image's user", "-u,--user", "USER"}, kPlain, wish.user);
    see(Member{"group_add", "additional group, by name or number", "--group-add", "GROUP"}, kPlain, wish.groups);
    see(Member{"fs_group", "ID of an additional group, which owns the container's volumes and may write to them", "--fs-group", "GID"}, kPlain, wish.fs_group);
    see(Member{"working_dir", "working directory, created if it is missing; default: the image's", "-w,--workdir", "PATH"}, kPlain, wish.working_dir);
    see(Member{"hostname", "host name of all replicas; default: derived from the job name", "--hostname", "NAME"}, kPlain, wish.hostname);
    see(Member{"domainname", "domain name of the container", "--domainname", "NAME"}, kPlain, wish.domainname);
    see(Member{"stop_signal", "signal that stops the container, such as SIGINT, INT or 2; default: the image's", "--stop-signal", "SIGNAL"}, kPlain, wish.stop_signal);
    see(Member{"tty", "allocate a pseudo-terminal", "--tty"}, kPlain, wish.tty);
    see(Member{"stdin_open", "keep standard input open, although nothing is written to it; without a terminal, an init process holds it"}, kPlain, wish.stdin_open);
    see(Member{"attach_stdin", "start the program when a client connects to its standard input, as 'run --rm -i' does"}, kPlain, wish.attach_stdin);
    see(Member{"read_only", "mount the container's root file system read-only", "--read-only"}, kPlain, wish.read_only);
    see(Member{"tmpfs", "mount a tmpfs: PATH or PATH:size=64m,mode=1777,exec; noexec unless exec is given", "--tmpfs", "PATH[:OPTIONS]"}, kPlain, wish.tmpfs);
    see(Member{"shm_size", "size of /dev/shm; default 64 MiB", "--shm-size", "SIZE"}, form::Size{}, wish.shm_size);
    see(Member{"cap_add", "add a Linux capability, or ALL for all that the node has; applied after --cap-drop", "--cap-add", "NAME"}, form::Capabilities{}, wish.cap_add);
    see(Member{"cap_drop", "drop a Linux capability, or ALL", "--cap-drop", "NAME"}, form::Capabilities{}, wish.cap_drop);
    see(Member{"no_new_privileges", "prevent setuid programs from gaining privileges", "--no-new-privileges"}, form::NewPrivileges{}, wish);
    see(Member{"seccomp", "seccomp profile: default, or unconfined to disable system call filtering", "--seccomp", "PROFILE"}, form::words<bool>({{"default", false}, {"unconfined", true}}), wish.unfiltered);
    see(Member{"apparmor", "AppArmor profile that is loaded on the node, or unconfined; default: shoal-default where the node has AppArmor", "--apparmor", "PROFILE"}, kPlain, wish.apparmor);
    see_network(wish, see);
    see(Member{"pid", "PID namespace: default, or host to see the node's processes, which needs the same permission as --privileged", "--pid", "NAMESPACE"}, form::words<bool>({{"default", false}, {"host", true}}), wish.host_pid);
    see(Member{"devices", "add a host device, a directory of devices, or a GPU such as nvidia.com/gpu=all", "--device", "PATH[:INSIDE[:rwm]]"}, kPlain, wish.devices);
    see(Member{"privileged", "give the container all capabilities and devices, and disable seccomp", "--privileged"}, kPlain, wish.privileged);
    see(Member{"sysctls", "set a kernel parameter: net.* (not with --network host), fs.mqueue.*, kernel.shm*, kernel.msg* or kernel.sem", "--sysctl", "NAME=VALUE"}, kPlain, wish.sysctls);
    see(Member{"ulimits", "soft and hard resource limit, -1 for unlimited; default: 1024 open files", "--ulimit", "NAME=SOFT[:HARD]"}, kPlain, wish.ulimits);
    see(Member{"pids_limit", "maximum number of processes and threads; default 4096", "--pids-limit", "N"}, kPlain, wish.pids_limit);
    see(Member{"cpu_shares", "relative CPU weight, 2 to 262144; default: derived from the CPU reservation or limit", "--cpu-shares", "N"}, kPlain, wish.cpu_shares);
    see(Member{"memswap_limit", "limit of memory plus swap, or -1 for unlimited swap; requires a memory limit", "--memory-swap", "BYTES"}, kPlain, wish.memswap_limit);
    see(Member{"oom_score_adj", "OOM score adjustment, -1000 to 1000; higher values are killed first when memory runs out; default: 900 for batch tasks, 0 for other containers with a memory setting or a writable volume, and otherwise 500", "--oom-score-adj", "N"}, kPlain, wish.oom_score_adj);
    see(Member{"extra_hosts", "add a host name for an address, or for host-gateway (the node); not with --network host", "--add-host", "NAME=ADDRESS"}, kPlain, wish.extra_hosts);
    see(Member{"dns", "DNS server to use instead of the node's; not with --network host", "--dns", "ADDRESS"}, kPlain, wish.dns);
    see(Member{"dns_search", "DNS search domain", "--dns-search", "DOMAIN"}, kPlain, wish.dns_search);
    see(Member{"dns_opt", "resolv.conf option, such as ndots:2", "--dns-option", "OPTION"}, kPlain, wish.dns_opt);
    see(Member{"device_cgroup_rules", "allow host devices by number, such as 'c 188:* rmw'", "--device-cgroup-rule", "RULE"}, kPlain, wish.device_cgroup_rules);
    see(Member{"blkio_weight", "relative block I/O weight, 10 to 1000", "--blkio-weight", "N"}, kPlain, wish.blkio_weight);
    see(Member{"blkio_weight_device", "block I/O weight on one disk", "--blkio-weight-device", "PATH:N"}, kPlain, wish.blkio_weight_device);
    see(Member{"device_read_bps", "limit bytes read per second", "--device-read-bps", "PATH:BYTES"}, kPlain, wish.device_read_bps);
    see(Member{"device_write_bps", "limit bytes written per second", "--device-write-bps", "PATH:BYTES"}, kPlain, wish.device_write_bps);
    see(Member{"device_read_iops", "limit reads per second", "--device-read-iops", "PATH:N"}, kPlain, wish.device_read_iops);
    see(Member{"device_write_iops", "limit writes per second", "--device-write-iops", "PATH:N"}, kPlain, wish.device_write_iops);
}

void each_member(Is<HealthCheck> auto& check, auto&& see) {
    see(confidential(Member{"test", "command that checks health inside the container; exit status 0 means healthy", "--health-cmd", "LINE"}), form::CheckTest{}, check);
    see(Member{"interval_ms", "time between checks; default 30s", "--health-interval", "TIME"}, form::Span{}, check.interval_ms);
    see(Member{"timeout_ms", "time after which a check counts as failed; default 30s", "--health-timeout", "TIME"}, form::Span{}, check.timeout_ms);
    see(Member{"retries", "consecutive failures before a replica is unhealthy; default 3", "--health-retries", "N"}, form::Plain{}, check.retries);
    see(Member{"start_period_ms", "time after the start during which failures are not counted; default 0s", "--health-start-period", "TIME"}, form::Span{}, check.start_period_ms);
    see(Member{"start_interval_ms", "time between checks while a replica is starting; default 5s", "--health-start-interval", "TIME"}, form::Span{}, check.start_interval_ms);
}

void each_member(Is<Probe> auto& probe, auto&& see) {
    see(Member{"type", "readiness decides whether the replica gets traffic, liveness whether the container is restarted, and startup delays both until it passes"}, form::words<ProbeType>({{"readiness", ProbeType::Readiness}, {"liveness", ProbeType::Liveness}, {"startup", ProbeType::Startup}}), probe.type);
    see(confidential(Member{"test", "HTTP or HTTPS with PORT[/PATH] and any headers as NAME: VALUE; TCP with a port; GRPC with a port and an optional service; CMD or CMD-SHELL as in a health check"}), form::CheckTest{}, probe.check);
    see(Member{"delay_ms", "time from the container's start to the first check; default 0s"}, form::Span{}, probe.delay_ms);
    see(Member{"interval_ms", "time between checks; default 10s"}, form::Span{}, probe.check.interval_ms);
    see(Member{"timeout_ms", "time after which a check counts as failed; default 1s"}, form::Span{}, probe.check.timeout_ms);
    see(Member{"retries", "consecutive failures after which the probe has failed; default 3"}, form::Plain{}, probe.check.retries);
    see(Member{"successes", "readiness only: consecutive passes after which the container is ready; default 1"}, form::Plain{}, probe.successes);
    see_container(probe, see);
    // It is written only if it is set, because older nodes and clients do not know it.
    if (std::is_const_v<std::remove_reference_t<decltype(probe)>> && !probe.check.follow_redirects) return;
    see(Member{"follow_redirects", "HTTP and HTTPS only: follow redirects to the same host, and judge the last response; default false"}, form::Plain{}, probe.check.follow_redirects);
}

void each_member(Is<PodContainer> auto& container, auto&& see) {
    see(Member{"name", "lower-case letters, digits, '-' and '_'"}, form::Plain{}, container.name);
    see(Member{"role", "companion (default) starts after the main container; sidecar starts before it and stops after it; init must succeed before the next container starts"}, form::words<ContainerRole>({{"companion", ContainerRole::Companion}, {"sidecar", ContainerRole::Sidecar}, {"init", ContainerRole::Init}}), container.role);
    see(Member{"image", "image to run"}, form::Plain{}, container.image);
    see(confidential(Member{"entrypoint", "override the image's entrypoint; \"\" clears it"}), form::ProgramWords{}, container.entrypoint);
    see(confidential(Member{"command", "override the image's command; \"\" clears it"}), form::ProgramWords{}, container.command);
    see(confidential(Member{"environment", "environment variables"}), form::Plain{}, container.environment);
    see(Member{"cpus", "CPU limit"}, form::Cores{}, container.need.cpu_milli);
    see(Member{"memory", "memory limit"}, form::Size{}, container.need.memory_bytes);
    see(Member{"cpu_reservation", "CPUs that the node reserves; default: the limit"}, form::Cores{}, container.reservation.cpu_milli);
    see(Member{"memory_reservation", "memory that the node reserves; default: the limit"}, form::Size{}, container.reservation.memory_bytes);
    see(Member{"init", "run an init process as PID 1"}, form::Plain{}, container.init);
    see(Member{"process", "as the job's process, without host name, network and DNS settings"}, form::Sparse{}, container.process);
    constexpr bool kIsRead = !std::is_const_v<std::remove_reference_t<decltype(container)>>;
    if (kIsRead || container.restart != CompanionRestart::AsJob) see(Member{"restart", "restart policy of a companion: always, on-failure or never; the default, job, is always if the job's policy is, and otherwise on-failure"}, form::words<CompanionRestart>({{"job", CompanionRestart::AsJob}, {"always", CompanionRestart::Always}, {"on-failure", CompanionRestart::OnFailure}, {"never", CompanionRestart::Never}}), container.restart);
    if (kIsRead || !container.after.empty()) see(Member{"after", "containers that must be ready before a companion starts: the main container, or earlier companions"}, form::Plain{}, container.after);
    if (kIsRead || container.must_complete) see(Member{"must_complete", "the companion, and so the replica, is ready only when it has exited with status 0"}, form::Plain{}, container.must_complete);
}

void each_member(Is<ServicePort> auto& port, auto&& see) {
    see(Member{"port", "port that clients connect to"}, form::Plain{}, port.port);
    see(Member{"target", "port of the replica"}, form::Plain{}, port.target);
    see(Member{"protocol", "tcp (default) or udp"}, form::words<Protocol>({{"tcp", Protocol::Tcp}, {"udp", Protocol::Udp}}), port.protocol);
    if (std::is_const_v<std::remove_reference_t<decltype(port)>> && port.name.empty()) return;
    see(Member{"name", "name for the SRV records _NAME._PROTOCOL.SERVICE"}, form::Plain{}, port.name);
}

void each_member(Is<ServiceName> auto& service, auto&& see) {
    see(Member{"name", "host name for the ready replicas of all jobs of the project that list it"}, form::Plain{}, service.name);
    see(Member{"ports", "ports that lead to another port of the replica, see below"}, form::Plain{}, service.ports);
    see(Member{"headless", "resolve the name to the address of each replica, and HOSTNAME.NAME to that of one"}, form::Plain{}, service.headless);
    see(Member{"publish_not_ready", "include replicas that are not ready"}, form::Plain{}, service.publish_not_ready);
}

void each_member(Is<UpdatePolicy> auto& policy, auto&& see) {
    see(Member{"parallelism", "number of replicas that are replaced at a time, or 0 for all; default: a quarter", "--update-parallelism", "N"}, form::Plain{}, policy.parallelism);
    see(Member{"order", "start-first, or stop-first to stop a replica before its replacement starts; default start-first, or stop-first with a writable share", "--update-order", "ORDER"}, form::words<UpdateOrder>({{"default", UpdateOrder::Default}, {"start-first", UpdateOrder::StartFirst}, {"stop-first", UpdateOrder::StopFirst}}), policy.order);
    see(Member{"delay_ms", "time for which a new replica must be healthy before the update continues; default 5s", "--update-delay", "TIME"}, form::Span{}, policy.delay_ms);
    see(Member{"monitor_ms", "time for which each new replica is monitored for failures; default 5s", "--update-monitor", "TIME"}, form::Span{}, policy.monitor_ms);
    see(Member{"max_failure_ratio", "share of the replicas that may fail, from 0 to 1; default 0", "--update-max-failure-ratio", "RATIO"}, form::Ratio{}, policy.max_failure_ratio);
    see(Member{"failure_action", "what happens when more replicas fail: pause, continue or rollback; default pause", "--update-failure-action", "ACTION"}, form::words<FailureAction>({{"default", FailureAction::Default}, {"pause", FailureAction::Pause}, {"continue", FailureAction::Continue}, {"rollback", FailureAction::Rollback}}), policy.failure_action);
}

void each_member(Is<RollbackPolicy> auto& policy, auto&& see) {
    see(Member{"parallelism", "number of replicas that are rolled back at a time, or 0 for all; default 0", "--rollback-parallelism", "N"}, form::Plain{}, policy.settings.parallelism);
    see(Member{"order", "start-first or stop-first; default: the order of updates", "--rollback-order", "ORDER"}, form::words<UpdateOrder>({{"default", UpdateOrder::Default}, {"start-first", UpdateOrder::StartFirst}, {"stop-first", UpdateOrder::StopFirst}}), policy.settings.order);
    see(Member{"delay_ms", "time for which a restored replica must be healthy before the rollback continues; default 0s", "--rollback-delay", "TIME"}, form::Span{}, policy.settings.delay_ms);
    see(Member{"monitor_ms", "time for which each restored replica is monitored for failures; default 0s", "--rollback-monitor", "TIME"}, form::Span{}, policy.settings.monitor_ms);
    see(Member{"max_failure_ratio", "share of the restored replicas that may fail, from 0 to 1; default 0", "--rollback-max-failure-ratio", "RATIO"}, form::Ratio{}, policy.settings.max_failure_ratio);
    see(Member{"failure_action", "what happens when more replicas fail: pause until they are healthy, or continue; default pause", "--rollback-failure-action", "ACTION"}, form::words<FailureAction>({{"default", FailureAction::Default}, {"pause", FailureAction::Pause}, {"continue", FailureAction::Continue}}), policy.settings.failure_action);
}

void each_member(Is<Hold> auto& hold, auto&& see) {
    see(Member{"paused", "replace no further replicas until the job is resumed"}, form::Plain{}, hold.paused);
    see(Member{"canary", "number of replicas of a new version that run beside the old ones until the job is promoted"}, form::Plain{}, hold.canary);
    see(Member{"weight", "percentage of new connections that the canaries receive together, from 1 to 99; default: the share of one replica each"}, form::Plain{}, hold.weight);
}

void each_member(Is<ExecHook> auto& hook, auto&& see) {
    see(confidential(Member{"command", "program and its arguments"}), form::Plain{}, hook.command);
    see(Member{"user", "user to run as: USER or USER:GROUP; default: the container's user"}, form::Plain{}, hook.user);
    see(Member{"working_dir", "working directory; default: the container's"}, form::Plain{}, hook.working_dir);
    see(confidential(Member{"environment", "environment variables in addition to the container's"}), form::Plain{}, hook.environment);
    see(Member{"timeout_ms", "time after which the hook is killed and counts as failed; default 30s"}, form::Span{}, hook.timeout_ms);
    see_container(hook, see);
}

void each_member(Is<ReleaseHooks> auto& hooks, auto&& see) {
    see(Member{"kind", "hook jobs only: pre_start or verify"}, form::words<HookKind>({{"none", HookKind::None}, {"pre_start", HookKind::PreStart}, {"verify", HookKind::Verify}}), hooks.kind);
    see(Member{"revision", "number that a service and its hook jobs share; a new number runs the hooks again"}, form::Plain{}, hooks.revision);
    see(Member{"verify", "services only: a release is good only after the job SERVICE/verify has completed"}, form::Plain{}, hooks.verify);
}

void each_member(Is<OnChange> auto& on_change, auto&& see) {
    see(Member{"signal", "if only the contents of files change, update them in the running containers and send this signal, such as SIGHUP", "--on-change", "SIGNAL"}, form::Plain{}, on_change.signal);
    see(confidential(Member{"check", "command that validates the new files inside the container before the signal is sent", "--on-change-check", "LINE"}), form::CheckTest{}, on_change.check);
}

void each_member(Is<After> auto& after, auto&& see) {
    see(Member{"job", "name of the job to wait for"}, form::Plain{}, after.job);
    see(Member{"condition", "state that all its replicas must reach: started, healthy or complete"}, form::words<After::Condition>({{"started", After::Condition::Started}, {"healthy", After::Condition::Healthy}, {"complete", After::Condition::Complete}}), after.condition);
    see(Member{"required", "if false, do not wait for a job that does not exist"}, form::Plain{}, after.required);
}

void each_member(Is<Schedule> auto& schedule, auto&& see) {
    see(Member{"cron", "run on a schedule: five fields such as '30 2 * * mon-fri', a shortcut such as @daily, or '@every 10m'", "--cron", "SCHEDULE"}, form::Plain{}, schedule.cron);
    see(Member{"timezone", "IANA time zone of the schedule, such as Europe/Berlin; default UTC", "--timezone", "ZONE"}, form::Plain{}, schedule.timezone);
    see(Member{"concurrency", "what to do if a run is due while the previous one is in progress: forbid skips it (default), queue starts it afterwards, replace stops the previous one", "--concurrency", "POLICY"}, form::words<Concurrency>({{"forbid", Concurrency::Forbid}, {"queue", Concurrency::Queue}, {"replace", Concurrency::Replace}}), schedule.concurrency);
    see(Member{"missed_fires", "what to do about runs that were due while no node could start them: one starts the newest (default), skip starts it only if it is at most a minute late", "--missed-fires", "POLICY"}, form::words<MissedFires>({{"one", MissedFires::One}, {"skip", MissedFires::Skip}}), schedule.missed_fires);
}

void each_member(Is<BatchOptions> auto& batch, auto&& see) {
    see(Member{"enabled", "run each replica to completion, with SHOAL_INDEX and SHOAL_COUNT; implied by the other batch settings and by a schedule", "--batch"}, form::Plain{}, batch.enabled);
    see(Member{"parallelism", "maximum number of replicas that run at the same time; default: all", "--parallelism", "N"}, form::Plain{}, batch.parallelism);
    see(Member{"retries", "number of times that each replica is started again after a failure; default 0", "--retries", "N"}, form::Plain{}, batch.retries);
    see(Member{"timeout_ms", "time after which an attempt is stopped and counts as failed; default: no limit", "--attempt-timeout", "TIME"}, form::Span{}, batch.timeout_ms);
}

void each_member(Is<StandbyOptions> auto& standby, auto&& see) {
    see(Member{"copies", "keep standby copies of the volumes on other nodes: one with the flag, up to 4 in the API", "--standby"}, form::Plain{}, standby.copies);
    see(Member{"every_ms", "time between updates of a standby, at least 5s; default 1m, or longer if pauses would exceed 2 % of the time", "--standby-every", "TIME"}, form::Span{}, standby.every_ms);
    see(Member{"max_pause_ms", "longest time for which an update of a standby may pause the replicas; default 5s", "--standby-max-pause", "TIME"}, form::Span{}, standby.max_pause_ms);
    see(Member{"after_ms", "time for which the volume's node must be dead before an automatic takeover; default 30s"}, form::Span{}, standby.after_ms);
    see(Member{"max_loss_ms", "maximum age of a standby that takes over automatically; default 5m"}, form::Span{}, standby.max_loss_ms);
    see(Member{"unwitnessed", "in a cluster of two nodes, take over from a node that is only unreachable"}, form::Plain{}, standby.unwitnessed);
    see(Member{"exclude", "names of volumes that are not copied, and are empty after a takeover"}, form::Plain{}, standby.exclude);
}

void each_member(Is<BackupOptions> auto& backup, auto&& see) {
    see(Member{"enabled", "back up the volumes with these settings, also if the job is temporary", "--backup"}, form::Plain{}, backup.enabled);
    see(Member{"disabled", "do not back up the volumes; by default, 'shoal backup init' begins that", "--no-backup", "", 7}, form::Plain{}, backup.disabled);
    see(Member{"schedule", "when backups are made, in the syntax of --cron; default '0 3 * * *'", "--backup-schedule", "SCHEDULE"}, form::Plain{}, backup.schedule);
    see(Member{"timezone", "IANA time zone of the schedule; default UTC"}, form::Plain{}, backup.timezone);
    see(Member{"keep_daily", "number of days for which the last backup is kept; default 7"}, form::Plain{}, backup.keep_daily);
    see(Member{"keep_weekly", "number of weeks for which the last backup is kept; default 4"}, form::Plain{}, backup.keep_weekly);
    see(Member{"keep_monthly", "number of months for which the last backup is kept; default 6"}, form::Plain{}, backup.keep_monthly);
    see(Member{"from", "copy reads a crash-consistent copy (default); running reads the volume itself, which is only correct for files that are written once"}, form::words<BackupSource>({{"copy", BackupSource::Copy}, {"running", BackupSource::Running}}), backup.from);
    see(Member{"exclude", "names of volumes that are not backed up"}, form::Plain{}, backup.exclude);
}

// Of a mount that is told, the members of its kind alone; all may be read.
void each_member(Is<Mount> auto& mount, auto&& see) {
    constexpr bool kRead = !std::is_const_v<std::remove_reference_t<decltype(mount)>>;
    see(Member{"type", "volume, bind, tmpfs, share for NFS and CIFS, scratch for a volume that is deleted with its replica, or docker-socket for a read-only Docker API"}, form::words<MountKind>({{"volume", MountKind::Volume}, {"bind", MountKind::Bind}, {"tmpfs", MountKind::Tmpfs}, {"share", MountKind::Share}, {"scratch", MountKind::Scratch}, {"docker-socket", MountKind::DockerSocket}}), mount.kind);
    if (kRead || mount.kind != MountKind::Tmpfs) {
        see(Member{"source", "name of a volume, or a path on the node; for docker-socket, the projects that it shows, separated by commas, or nothing for all"}, form::Plain{}, mount.source);
    }
    see(Member{"target", "the path in the container"}, form::Plain{}, mount.target);
    see(Member{"read_only", "mount read-only"}, form::Plain{}, mount.read_only);
    if (kRead || mount.kind == MountKind::Volume) {
        see(Member{"shared", "volumes only: all replicas of all jobs that name the volume share it, on one node"}, form::Plain{}, mount.shared);
        see(Member{"external", "volumes only: wait until the volume exists on a node"}, form::Plain{}, mount.external);
    }
    if (kRead || mount.kind == MountKind::Volume || mount.kind == MountKind::Share) {
        see(Member{"copy", "fill a new volume or an empty share with the image's content at the target"}, form::Plain{}, mount.copy);
    }
    if (kRead || mount.kind == MountKind::Share) {
        see(Member{"fs_type", "shares only: nfs, nfs4, cifs or smb3"}, form::Plain{}, mount.fs_type);
        see(Member{"device", "shares only: :/EXPORT or SERVER:/EXPORT for NFS, //SERVER/SHARE for CIFS"}, form::Plain{}, mount.device);
        see(Member{"options", "shares only: mount options, such as addr=10.0.0.5,nfsvers=4; a password is never shown"}, form::Plain{}, mount.options);
    }
    if (kRead || mount.kind == MountKind::Scratch) {
        see(Member{"in_memory", "scratch volumes only: keep the files in memory"}, form::Plain{}, mount.in_memory);
    }
    if (kRead || mount.kind == MountKind::Tmpfs || mount.in_memory) {
        see(Member{"size", "tmpfs and in_memory only: maximum size in bytes; 0 means half of the node's memory"}, form::Plain{}, mount.size_bytes);
    }
    if (kRead || mount.kind == MountKind::Tmpfs) {
        see(Member{"mode", "tmpfs only: permissions of the directory, such as \"0700\""}, form::Octal{}, mount.mode);
    }
    if (kRead || !mount.subpath.empty()) {
        see(Member{"subpath", "mount this relative path of the source instead of all of it"}, form::Plain{}, mount.subpath);
    }
    see_container(mount, see);
}

void each_member(Is<File> auto& file, auto&& see) {
    see(Member{"target", "the path in the container"}, form::Plain{}, file.target);
    see(Member{"content", "content of the file; use content_base64 for binary data"}, form::Content{}, file.content);
    see(Member{"uid", "user ID of the file's owner"}, form::Plain{}, file.uid);
    see(Member{"gid", "group ID of the file"}, form::Plain{}, file.gid);
    see(Member{"mode", "permissions, such as \"0444\""}, form::Octal{}, file.mode);
    see(Member{"secret", "treat the file as a secret, whose content is never shown"}, form::Plain{}, file.secret);
    see_user_owned(file, see);
    see_container(file, see);
}

void each_member(Is<SecretMount> auto& secret, auto&& see) {
    see(Member{"source", "name of a secret that 'shoal secret put' has stored"}, form::Plain{}, secret.source);
    see(Member{"target", "the path in the container; default: /run/secrets/SOURCE"}, form::Plain{}, secret.target);
    see(Member{"uid", "user ID of the file's owner"}, form::Plain{}, secret.uid);
    see(Member{"gid", "group ID of the file"}, form::Plain{}, secret.gid);
    see(Member{"mode", "permissions, such as \"0444\""}, form::Octal{}, secret.mode);
    see_user_owned(secret, see);
    see_container(secret, see);
}

void each_member(Is<RouteAuth> auto& auth, auto&& see) {
    see(Member{"basic", "secret with the users, in the format of htpasswd"}, form::Plain{}, auth.basic);
    see(Member{"bearer", "secret with the accepted tokens, one on each line"}, form::Plain{}, auth.bearer);
    see(Member{"jwt_keys", "secret with public keys (PEM or a key set), or the https URL of a key set"}, form::Plain{}, auth.jwt_keys);
    see(Member{"jwt_issuer", "required value of the claim iss"}, form::Plain{}, auth.jwt_issuer);
    see(Member{"jwt_audience", "required value of the claim aud"}, form::Plain{}, auth.jwt_audience);
    see(Member{"forward_job", "job that decides about each request; any status 2xx admits it"}, form::Plain{}, auth.forward_job);
    see(Member{"forward_port", "container port of that job; default: its only port"}, form::Plain{}, auth.forward_port);
    see(Member{"forward_path", "path that is requested from that job; default /"}, form::Plain{}, auth.forward_path);
    see(Member{"forward_headers", "headers that are copied from its response into the request"}, form::Plain{}, auth.forward_headers);
    see(Member{"forward_cookies", "send the client the cookies that the job sets when it admits a request"}, form::Plain{}, auth.forward_cookies);
    see(Member{"allow_preflight", "admit CORS preflight requests without authentication"}, form::Plain{}, auth.allow_preflight);
}

void each_member(Is<FixedResponse> auto& response, auto&& see) {
    see(Member{"status", "status code, from 200 to 599"}, form::Plain{}, response.status);
    see(Member{"type", "content type; default text/plain"}, form::Plain{}, response.type);
    see(confidential(Member{"body", "at most 12000 bytes"}), form::Plain{}, response.body);
}

void each_member(Is<Route> auto& route, auto&& see) {
    constexpr form::Plain kPlain;
    see(Member{"host", "host name, *.NAME, or * for any host; default: SERVICE.PROJECT.shoal.internal"}, kPlain, route.host);
    see(Member{"path", "path, which includes all paths below it; default /"}, kPlain, route.path);
    see(Member{"exact", "match only the path itself"}, kPlain, route.exact);
    see(Member{"prefix", "match every path that begins with the same characters"}, kPlain, route.prefix);
    see(Member{"strip_path", "remove the path from each request"}, kPlain, route.strip_path);
    see(Member{"port", "container port; default: the job's only port"}, kPlain, route.port);
    see(Member{"protocol", "http, or h2c for gRPC"}, form::words<RouteProtocol>({{"http", RouteProtocol::Http}, {"h2c", RouteProtocol::H2c}}), route.protocol);
    see(Member{"tls", "auto, internal for the cluster's CA, off, or custom with cert and key"}, form::words<RouteTls>({{"auto", RouteTls::Auto}, {"internal", RouteTls::Internal}, {"off", RouteTls::Off}, {"custom", RouteTls::Custom}}), route.tls);
    see(Member{"cert", "secret with the certificate chain, as PEM"}, kPlain, route.cert);
    see(Member{"key", "secret with the private key, as PEM"}, kPlain, route.key);
    see(Member{"replica_hosts", "serve the replica of slot N at N.HOST"}, kPlain, route.replica_hosts);
    see(Member{"weight", "share of the requests, if several jobs of the project have this route; default 100"}, kPlain, route.weight);
    see(Member{"sticky", "keep each client at one slot with a cookie"}, kPlain, route.sticky);
    see(Member{"shard", "send equal keys to one slot: header:NAME, cookie:NAME, query:NAME, client or path"}, kPlain, route.shard);
    see(Member{"auth", "authentication, see below"}, form::Sparse{}, route.auth);
    see(Member{"allow", "address ranges of the only clients that are admitted"}, kPlain, route.allow);
    see(Member{"rate", "requests of one client at one node, such as 20/s, 100/m or 1000/h"}, kPlain, route.rate);
    see(Member{"concurrent", "maximum number of requests in progress at one node"}, kPlain, route.concurrent);
    see(Member{"max_body", "maximum size of a request body"}, form::Size{}, route.max_body);
    see(Member{"breaker", "avoid a replica for about 2 seconds after five consecutive errors"}, kPlain, route.breaker);
    see(Member{"cache_ms", "time for which responses without a Cache-Control header are cached"}, form::Span{}, route.cache_ms);
    see(Member{"timeout_ms", "time for which a replica may be silent; default 5m, or 1h with h2c"}, form::Span{}, route.timeout_ms);
    see(confidential(Member{"request_headers", "headers to set in each request; an empty value removes one"}), kPlain, route.request_headers);
    see(Member{"response_headers", "headers to set in each response; an empty value removes one"}, kPlain, route.response_headers);
    see(Member{"respond", "response that the gateway sends itself, see below"}, form::Sparse{}, route.respond);
    see(Member{"redirect", "URL to which requests are redirected, with their path and query"}, kPlain, route.redirect);
    see(Member{"compress", "compress text responses with gzip"}, kPlain, route.compress);
    see(Member{"rewrite_redirects", "with strip_path, redirect PATH to PATH/, and add the path to the replicas' redirects"}, kPlain, route.rewrite_redirects);
    see(Member{"replica_tls", "connect to the replicas with TLS, without verifying their certificates"}, kPlain, route.replica_tls);
    see_if_set(Member{"auth_off", "do not inherit auth from the route that encloses this path"}, route.auth_off, see);
    see_if_set(Member{"allow_off", "do not inherit allow from the route that encloses this path"}, route.allow_off, see);
}

void each_member(Is<Spec> auto& spec, auto&& see) {
    constexpr form::Plain kPlain;
    auto& container = spec.container;
    see(Member{"name", "lower-case letters, digits, '-' and '_', in parts separated by '/'"}, kPlain, spec.name);
    see(Member{"image", "image to run"}, kPlain, container.image);
    see(Member{"mode", "replicated, or global for one replica on each node"}, form::words<bool>({{"replicated", false}, {"global", true}}), spec.global);
    see(Member{"replicas", "number of replicas; for a global job, the number of nodes"}, kPlain, spec.replicas);
    see(confidential(Member{"entrypoint", "override the image's entrypoint; '' clears it", "--entrypoint", "PROGRAM"}), form::ProgramWords{}, container.entrypoint);
    see(confidential(Member{"command", "override the image's command; \"\" clears it"}), form::ProgramWords{}, container.command);
    see(confidential(Member{"environment", "environment variables"}), kPlain, container.environment);
    see(Member{"labels", "set a label on the containers", "--label", "K=V"}, kPlain, container.labels);
    see(Member{"cpus", "CPU limit, such as 2, 0.5 or 500m", "--cpus", "CPUS"}, form::Cores{}, container.need.cpu_milli);
    see(Member{"memory", "memory limit, such as 64MiB or 2GiB", "-m,--memory", "SIZE"}, form::Size{}, container.need.memory_bytes);
    see(Member{"cpu_reservation", "CPUs that the node reserves for each replica; default: the limit", "--reserve-cpu", "CPUS"}, form::Cores{}, container.reservation.cpu_milli);
    see(Member{"memory_reservation", "memory that the node reserves for each replica (not a limit); default: the limit", "--reserve-memory,--memory-reservation", "SIZE"}, form::Size{}, container.reservation.memory_bytes);
    see(Member{"ports", "publish a container port on the host, or a range such as 5000-5099:5000-5099; without HOST, each node chooses a port (see 'shoal ps')", "-p,--publish", "[[IP:]HOST:]CONTAINER[/udp]"}, form::Published{}, container.ports);
    see(Member{"publish", "where a HOST port is published. host: on the node of each replica; ingress: also on the other nodes, at 127.0.0.1, floating addresses and those in the subnet of the advertised address; all: at every address of every node; default: ingress if all nodes support it, host for a global job", "--publish-on", "WHERE"}, form::words<Publish>({{"default", Publish::Usual}, {"host", Publish::Host}, {"ingress", Publish::Ingress}, {"all", Publish::All}}), container.publish);
    see(Member{"expose", "declare a port, or a range such as 5000-5099, for services of the same project; service discovery lists declared ports", "--expose", "PORT[/udp]"}, form::Exposed{}, container.ports);
    see(Member{"routes", "serve the job through the gateway at this host, with HTTPS; PORT is the container's port", "--route", "HOST[:PORT][/PATH]"}, kPlain, spec.routes);
    see(Member{"aliases", "additional name by which services of the same project reach the job", "--network-alias", "NAME"}, kPlain, spec.naming.aliases);
    see(Member{"services", "names with their own ports, which several jobs of a project can share, see below"}, kPlain, spec.naming.services);
    see(Member{"namespace", "also resolve each of the services as NAME.NAMESPACE, NAME.NAMESPACE.svc and NAME.NAMESPACE.svc.cluster.local", "--namespace", "NAME"}, kPlain, spec.naming.name_space);
    see(Member{"links", "name under which the job reaches another job", "--link", "NAME=JOB"}, kPlain, spec.naming.links);
    see(Member{"networks", "networks that the job shares with jobs of other projects"}, kPlain, spec.naming.networks);
    see(Member{"isolated", "connect the job only to its networks, not to all services of its project"}, kPlain, spec.naming.isolated);
    see(Member{"internal", "allow connections to other containers only, not to the outside"}, kPlain, spec.naming.internal);
    see(Member{"endpoint_mode", "vip, or dnsrr to resolve the job's name to the address of each replica", "--endpoint-mode", "MODE"}, form::words<bool>({{"vip", false}, {"dnsrr", true}}), spec.naming.round_robin);
    see(Member{"constraints", "placement constraint, such as 'node.labels.disk == ssd' or 'node.zone != west'", "--constraint", "TEXT"}, form::Constraints{}, spec.constraints);
    see(Member{"max_replicas_per_node", "maximum number of replicas on one node; 0 means no limit", "--replicas-max-per-node", "N"}, kPlain, spec.per_node_max);
    see(Member{"priority", "when nodes are full, a job with a higher priority gets room first, and stops replicas of a lower priority; default 0, may be negative", "--priority", "N"}, kPlain, spec.priority);
    see(Member{"preempts", "whether replicas of a lower priority may be stopped for this job; default true"}, kPlain, spec.preempts);
    see(Member{"restart", "restart policy: always, on-failure or never; 'run' defaults to always with --publish, --replicas or --global, and otherwise to on-failure, so a command that exits with 0 is not restarted", "--restart", "POLICY"}, form::words<RestartPolicy>({{"always", RestartPolicy::Always}, {"on-failure", RestartPolicy::OnFailure}, {"never", RestartPolicy::Never}}), spec.restart);
    see(Member{"remove_after_ms", "remove the job this long after all its replicas have exited; 0 keeps it", "--remove-after", "TIME"}, form::Span{}, spec.remove_after_ms);
    see(Member{"ttl_ms", "time to live: remove the job, and the volumes that it created, this long after it was last submitted or renewed; 0 keeps it"}, form::Span{}, spec.ttl_ms);
    see(Member{"schedule", "schedules on which the job runs, see below"}, kPlain, spec.schedule);
    see(Member{"manual", "whether a user can start a run: allowed (default), only for a job that runs on request only, or forbidden", "--manual", "POLICY"}, form::words<ManualStart>({{"allowed", ManualStart::Allowed}, {"only", ManualStart::Only}, {"forbidden", ManualStart::Forbidden}}), spec.manual);
    see(Member{"batch", "settings of a job that runs to completion, see below"}, form::Sparse{}, spec.batch);
    see(Member{"on_partition", "whether a replica on an unreachable node is replaced: replace or keep; default replace, or keep with a writable share; run also lets a node that is cut off start scheduled runs", "--on-partition", "POLICY"}, form::words<OnPartition>({{"replace", OnPartition::Replace}, {"keep", OnPartition::Keep}, {"run", OnPartition::Run}}), spec.on_partition);
    see(Member{"reconcile", "which copy to keep when a replica runs twice: oldest or newest", "--reconcile", "POLICY"}, form::words<Reconcile>({{"oldest", Reconcile::Oldest}, {"newest", Reconcile::Newest}}), spec.reconcile);
    see(Member{"stop_grace_ms", "time to wait after the stop signal before killing the container; default 10s", "--stop-timeout", "TIME"}, form::Span{}, container.stop_grace_ms);
    see(Member{"linger_ms", "time for which a replaced replica runs on for callers that still list it; default 70s if it has registered with Eureka, and 40s with Consul or Nacos", "--linger", "TIME"}, form::Span{}, spec.linger_ms);
    see(Member{"init", "run an init process as PID 1 that forwards signals and reaps orphans", "--init"}, kPlain, container.init);
    see(Member{"templates", "fill in {{.Task.Slot}} and Swarm's other templates in the environment and the host name", "--templates"}, kPlain, container.templates);
    see(Member{"process", "process and security settings, see below"}, form::Sparse{}, container.process);
    see(Member{"spread", "spread replicas over the values of node.zone, node.name or node.labels.KEY", "--spread", "ATTRIBUTE"}, kPlain, spec.spread);
    see(Member{"mounts", "mount a volume, which outlives the container, or a directory of the node", "-v,--volume", "[SOURCE:]TARGET[:ro]"}, kPlain, container.mounts);
    see(Member{"separate_volumes", "give each replica a volume of its own, which is empty when new; without this, several replicas must share their writable volumes", "--separate-volumes", "", 7}, kPlain, spec.separate_volumes);
    see(Member{"files", "configs and secrets to mount as files", "--config", "FILE:TARGET"}, kPlain, container.files);
    see(Member{"secrets", "mount a stored secret: NAME for /run/secrets/NAME, or source=NAME,target=PATH,uid=N,gid=N,mode=0400", "--secret", "SECRET"}, kPlain, container.secrets);
    see(Member{"on_change", "how containers reload changed files, see below; default: they are replaced"}, form::Sparse{}, spec.on_change);
    see(Member{"on_volume_node_loss", "what to do while the node that holds a volume is unavailable: wait, recreate the volume empty, or standby to continue with a standby copy, which implies --standby", "--on-volume-node-loss", "POLICY"}, form::words<OnVolumeLoss>({{"wait", OnVolumeLoss::Wait}, {"recreate", OnVolumeLoss::Recreate}, {"standby", OnVolumeLoss::Standby}}), spec.on_volume_loss);
    see(Member{"standby", "standby copies of the volumes, see below"}, form::Sparse{}, spec.standby);
    see(Member{"backup", "backups of the volumes, see below"}, form::Sparse{}, spec.backup);
    see(Member{"health", "health check of the replicas; default: the image's"}, form::Sparse{}, container.health);
    see(Member{"probes", "readiness, liveness and startup probes, see below"}, kPlain, container.probes);
    see(Member{"container_name", "name of the main container, if the replicas have several"}, kPlain, container.container_name);
    see(Member{"containers", "additional containers of each replica, which share its node, network and volumes, see below"}, kPlain, container.containers);
    see(Member{"post_start", "command to run in each container after it has started", "--post-start", "LINE"}, kPlain, container.post_start);
    see(Member{"pre_stop", "command to run in each container before its stop signal", "--pre-stop", "LINE"}, kPlain, container.pre_stop);
    see(Member{"hooks", "how a service and its hook jobs belong together, see below"}, form::Sparse{}, spec.hooks);
    see(Member{"after", "jobs to wait for before this job is first placed"}, kPlain, spec.after);
    see(Member{"ordered_start", "start a new replica only when those with lower numbers are healthy", "--ordered-start"}, kPlain, spec.ordered_start);
    see(Member{"update", "how replicas are replaced when the containers change, see below"}, form::Sparse{}, spec.update);
    see(Member{"rollback", "how replicas return to the last good version, see below"}, form::Sparse{}, spec.rollback);
    see(Member{"hold", "whether the release that is under way is paused or has canaries, see below"}, form::Sparse{}, spec.hold);
}

// clang-format on

}  // namespace shoal::job
