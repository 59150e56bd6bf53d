// The members of a job, as people write them: each one row.
//
// From these tables follow the JSON of the API in both directions (node/api/job_json.h), what
// `shoal inspect` shows, the flags of `shoal run` (cli/deploy/job_flags.h) and the tables of
// docs/reference/api.md. A new member is written in four places: its field in the struct, its row
// here, what it does, and its key in Compose files.
#pragma once

#include "node/base/level.h"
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
    std::uint32_t level = kFirstLevel;  // of nodes that know it (node/base/level.h)
};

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

struct Content {};  // of a file: text or base64

struct CheckTest {};  // ["CMD", PROGRAM, WORD...]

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

void each_member(Is<ProcessWish> auto& wish, auto&& see) {
    constexpr form::Plain kPlain;
    see(Member{"user", "USER or USER:GROUP, names or numbers; else the image's", "-u,--user", "USER"}, kPlain, wish.user);
    see(Member{"group_add", "more groups, names or numbers", "--group-add", "GROUP"}, kPlain, wish.groups);
    see(Member{"working_dir", "where the program starts; made if it is missing; else the image's", "-w,--workdir", "PATH"}, kPlain, wish.working_dir);
    see(Member{"hostname", "the same for all replicas; else from the job's name", "--hostname", "NAME"}, kPlain, wish.hostname);
    see(Member{"domainname", "behind the host name", "--domainname", "NAME"}, kPlain, wish.domainname);
    see(Member{"stop_signal", "SIGINT, INT or 2; else the image's", "--stop-signal", "SIGNAL"}, kPlain, wish.stop_signal);
    see(Member{"tty", "a terminal", "--tty"}, kPlain, wish.tty);
    see(Member{"stdin_open", "input that never comes and never ends; without a terminal, from an init"}, kPlain, wish.stdin_open);
    see(Member{"read_only", "the image's files cannot be changed", "--read-only"}, kPlain, wish.read_only);
    see(Member{"tmpfs", "a folder in memory: PATH or PATH:size=64m,mode=1777,exec; without exec nothing runs from it", "--tmpfs", "PATH[:OPTIONS]"}, kPlain, wish.tmpfs);
    see(Member{"shm_size", "of /dev/shm; else 64 MiB", "--shm-size", "SIZE"}, form::Size{}, wish.shm_size);
    see(Member{"cap_add", "a capability, ALL for all the node has; comes after cap_drop", "--cap-add", "NAME"}, form::Capabilities{}, wish.cap_add);
    see(Member{"cap_drop", "a capability to go without, or ALL", "--cap-drop", "NAME"}, form::Capabilities{}, wish.cap_drop);
    see(Member{"no_new_privileges", "set-user-id programs grant nothing", "--no-new-privileges"}, form::NewPrivileges{}, wish);
    see(Member{"seccomp", "default, or unconfined: no filter of system calls", "--seccomp", "PROFILE", 2}, form::words<bool>({{"default", false}, {"unconfined", true}}), wish.unfiltered);
    see(Member{"network", "default, or host: that of its node, without names of siblings", "--network", "NETWORK", 2}, form::words<bool>({{"default", false}, {"host", true}}), wish.host_network);
    see(Member{"devices", "a device of the host, a folder of them, or a GPU as nvidia.com/gpu=all", "--device", "PATH[:INSIDE[:rwm]]", 2}, kPlain, wish.devices);
    see(Member{"privileged", "all capabilities and devices, no filter of system calls", "--privileged"}, kPlain, wish.privileged);
    see(Member{"sysctls", "net.* (not with --network host), fs.mqueue.*, kernel.shm*, kernel.msg*, kernel.sem", "--sysctl", "NAME=VALUE"}, kPlain, wish.sysctls);
    see(Member{"ulimits", "a limit of the kernel's, soft and hard, -1 for none; else 1024 open files", "--ulimit", "NAME=SOFT[:HARD]"}, kPlain, wish.ulimits);
    see(Member{"pids_limit", "processes and threads; else 4096", "--pids-limit", "N"}, kPlain, wish.pids_limit);
    see(Member{"cpu_shares", "2 to 262144, against others when cores are short; else by cpus", "--cpu-shares", "N"}, kPlain, wish.cpu_shares);
    see(Member{"memswap_limit", "memory and swap together, or -1; beside memory alone", "--memory-swap", "BYTES"}, kPlain, wish.memswap_limit);
    see(Member{"oom_score_adj", "-1000 to 1000: who is killed first when memory is short", "--oom-score-adj", "N"}, kPlain, wish.oom_score_adj);
    see(Member{"extra_hosts", "a name for an address, or for host-gateway, the node; not with --network host", "--add-host", "NAME=ADDRESS"}, kPlain, wish.extra_hosts);
    see(Member{"dns", "name servers instead of the node's; not with --network host", "--dns", "ADDRESS"}, kPlain, wish.dns);
    see(Member{"dns_search", "a domain that short names are looked for in", "--dns-search", "DOMAIN"}, kPlain, wish.dns_search);
    see(Member{"dns_opt", "an option of resolv.conf, as ndots:2", "--dns-option", "OPTION"}, kPlain, wish.dns_opt);
}

void each_member(Is<HealthCheck> auto& check, auto&& see) {
    see(Member{"test", "run in the container again and again: it is well when this ends with 0", "--health-cmd", "LINE"}, form::CheckTest{}, check);
    see(Member{"interval_ms", "between two checks; else 30s", "--health-interval", "TIME"}, form::Span{}, check.interval_ms);
    see(Member{"timeout_ms", "a check that takes longer has failed; else 30s", "--health-timeout", "TIME"}, form::Span{}, check.timeout_ms);
    see(Member{"retries", "so many failures in a row are one too many; else 3", "--health-retries", "N"}, form::Plain{}, check.retries);
    see(Member{"start_period_ms", "failures count for nothing so long after the start; else 0s", "--health-start-period", "TIME"}, form::Span{}, check.start_period_ms);
    see(Member{"start_interval_ms", "between two checks until then; else 5s", "--health-start-interval", "TIME"}, form::Span{}, check.start_interval_ms);
}

void each_member(Is<After> auto& after, auto&& see) {
    see(Member{"job", "which must have come so far"}, form::Plain{}, after.job);
    see(Member{"condition", "all its replicas: started, healthy or ended well"}, form::words<After::Condition>({{"started", After::Condition::Started}, {"healthy", After::Condition::Healthy}, {"complete", After::Condition::Complete}}), after.condition);
    see(Member{"required", "false: not waited for where it does not exist"}, form::Plain{}, after.required);
}

// Of a mount that is told, the members of its kind alone; all may be read.
void each_member(Is<Mount> auto& mount, auto&& see) {
    constexpr bool kRead = !std::is_const_v<std::remove_reference_t<decltype(mount)>>;
    see(Member{"type", "volume, bind or tmpfs"}, form::words<MountKind>({{"volume", MountKind::Volume}, {"bind", MountKind::Bind}, {"tmpfs", MountKind::Tmpfs}}), mount.kind);
    if (kRead || mount.kind != MountKind::Tmpfs) {
        see(Member{"source", "the name of a volume, or a folder of the node"}, form::Plain{}, mount.source);
    }
    see(Member{"target", "the path in the container"}, form::Plain{}, mount.target);
    see(Member{"read_only", "nothing is written there"}, form::Plain{}, mount.read_only);
    if (kRead || mount.kind == MountKind::Volume) {
        see(Member{"shared", "a volume: one for all replicas of all jobs that name it, on one node"}, form::Plain{}, mount.shared);
        see(Member{"external", "a volume: waits until a node holds it"}, form::Plain{}, mount.external);
        see(Member{"copy", "a volume: begins with what the image has there"}, form::Plain{}, mount.copy);
    }
    if (kRead || mount.kind == MountKind::Tmpfs) {
        see(Member{"size", "memory: at most so many bytes; 0: half of the node's"}, form::Plain{}, mount.size_bytes);
        see(Member{"mode", "memory: of the folder, \"0700\""}, form::Octal{}, mount.mode);
    }
}

void each_member(Is<File> auto& file, auto&& see) {
    see(Member{"target", "the path in the container"}, form::Plain{}, file.target);
    see(Member{"content", "what is in it; content_base64 for what is no text"}, form::Content{}, file.content);
    see(Member{"uid", "its owner"}, form::Plain{}, file.uid);
    see(Member{"gid", "its group"}, form::Plain{}, file.gid);
    see(Member{"mode", "\"0444\""}, form::Octal{}, file.mode);
    see(Member{"secret", "nobody is shown what is in it"}, form::Plain{}, file.secret);
}

void each_member(Is<Spec> auto& spec, auto&& see) {
    constexpr form::Plain kPlain;
    auto& container = spec.container;
    see(Member{"name", "lower-case letters, digits, '-' and '_', in parts divided by '/'"}, kPlain, spec.name);
    see(Member{"image", "what to run"}, kPlain, container.image);
    see(Member{"mode", "replicated, or global: one replica on each node"}, form::words<bool>({{"replicated", false}, {"global", true}}), spec.global);
    see(Member{"replicas", "how many; of a global job, as many as there are nodes"}, kPlain, spec.replicas);
    see(Member{"entrypoint", "a program instead of the image's entrypoint; '': none", "--entrypoint", "PROGRAM"}, form::ProgramWords{}, container.entrypoint);
    see(Member{"command", "words for the entrypoint instead of the image's; \"\": none"}, form::ProgramWords{}, container.command);
    see(Member{"environment", "variables of the program"}, kPlain, container.environment);
    see(Member{"labels", "of the containers", "--label", "K=V"}, kPlain, container.labels);
    see(Member{"cpus", "its limit of cores: 2, 0.5, 500m", "--cpus", "CPUS"}, form::Cores{}, container.need.cpu_milli);
    see(Member{"memory", "its limit of memory: 64MiB, 2GiB", "-m,--memory", "SIZE"}, form::Size{}, container.need.memory_bytes);
    see(Member{"cpu_reservation", "cores that its node reserves for it; else the limit", "--reserve-cpu", "CPUS", 4}, form::Cores{}, container.reservation.cpu_milli);
    see(Member{"memory_reservation", "memory that its node reserves for it, which is no limit; else the limit", "--reserve-memory,--memory-reservation", "SIZE", 4}, form::Size{}, container.reservation.memory_bytes);
    see(Member{"ports", "a port of the container at one of the host, or a range as 5000-5099:5000-5099; without HOST each node chooses, see 'shoal ps'", "-p,--publish", "[[IP:]HOST:]CONTAINER[/udp]"}, form::Published{}, container.ports);
    see(Member{"publish", "where a HOST port answers. host: on the node of each replica; ingress: on the other nodes too, at the address that members know; all: at every address of every node; default: ingress where all nodes can, host for a global job", "--publish-on", "WHERE", 3}, form::words<Publish>({{"default", Publish::Usual}, {"host", Publish::Host}, {"ingress", Publish::Ingress}, {"all", Publish::All}}), container.publish);
    see(Member{"expose", "a port, or a range as 5000-5099, that siblings on other nodes reach", "--expose", "PORT[/udp]"}, form::Exposed{}, container.ports);
    see(Member{"aliases", "what siblings call it, too", "--network-alias", "NAME"}, kPlain, spec.naming.aliases);
    see(Member{"links", "what it calls another job", "--link", "NAME=JOB"}, kPlain, spec.naming.links);
    see(Member{"networks", "where it and jobs of other projects find one another", "", "", 2}, kPlain, spec.naming.networks);
    see(Member{"isolated", "it reaches and is reached through its networks alone, not by all siblings", "", "", 3}, kPlain, spec.naming.isolated);
    see(Member{"internal", "its containers reach other containers, and nothing outside", "", "", 3}, kPlain, spec.naming.internal);
    see(Member{"endpoint_mode", "vip, or dnsrr: its name resolves to the address of each replica", "--endpoint-mode", "MODE", 4}, form::words<bool>({{"vip", false}, {"dnsrr", true}}), spec.naming.round_robin);
    see(Member{"constraints", "'node.labels.disk == ssd', 'node.zone != west'", "--constraint", "TEXT"}, form::Constraints{}, spec.constraints);
    see(Member{"max_replicas_per_node", "0: no limit", "--replicas-max-per-node", "N"}, kPlain, spec.per_node_max);
    see(Member{"restart", "always, on-failure or never; default of 'run': always for what has --publish, --replicas or --global, else on-failure, so that a command that ended with 0 is done", "--restart", "POLICY"}, form::words<RestartPolicy>({{"always", RestartPolicy::Always}, {"on-failure", RestartPolicy::OnFailure}, {"never", RestartPolicy::Never}}), spec.restart);
    see(Member{"remove_after_ms", "so long after all its replicas have ended, the job is removed; 0: it stays", "--remove-after", "TIME", 2}, form::Span{}, spec.remove_after_ms);
    see(Member{"on_partition", "whether a replica on an unreachable node is replaced: replace or keep", "--on-partition", "POLICY"}, form::words<OnPartition>({{"replace", OnPartition::Replace}, {"keep", OnPartition::Keep}}), spec.on_partition);
    see(Member{"reconcile", "which of two replicas of one slot stays: the oldest or the newest", "--reconcile", "POLICY"}, form::words<Reconcile>({{"oldest", Reconcile::Oldest}, {"newest", Reconcile::Newest}}), spec.reconcile);
    see(Member{"stop_grace_ms", "until what does not end when asked is killed; else 10s", "--stop-timeout", "TIME"}, form::Span{}, container.stop_grace_ms);
    see(Member{"init", "a small process 1 that passes signals on and reaps orphans", "--init"}, kPlain, container.init);
    see(Member{"templates", "fill in {{.Task.Slot}} and Swarm's other templates in the environment and the host name", "--templates", "", 4}, kPlain, container.templates);
    see(Member{"process", "how the program runs, see below"}, form::Sparse{}, container.process);
    see(Member{"spread", "node.zone, node.name or node.labels.KEY: replicas differ in it where they can", "--spread", "ATTRIBUTE"}, kPlain, spec.spread);
    see(Member{"mounts", "a volume, which outlives the container, or a folder of the node", "-v,--volume", "[SOURCE:]TARGET[:ro]"}, kPlain, container.mounts);
    see(Member{"files", "files handed over: configs and secrets"}, kPlain, container.files);
    see(Member{"on_volume_node_loss", "while the node with its volume is away: wait, or recreate an empty one", "--on-volume-node-loss", "POLICY"}, form::words<OnVolumeLoss>({{"wait", OnVolumeLoss::Wait}, {"recreate", OnVolumeLoss::Recreate}}), spec.on_volume_loss);
    see(Member{"health", "how one knows that a replica is well; else as the image says"}, form::Sparse{}, container.health);
    see(Member{"after", "jobs that must have come so far before it is first placed"}, kPlain, spec.after);
}

// clang-format on

}  // namespace shoal::job
