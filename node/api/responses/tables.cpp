// The table of fields of each response. A table must follow those of the types that it uses.
#include "node/api/responses/addresses.h"
#include "node/api/responses/failover.h"
#include "node/api/responses/hosts.h"
#include "node/api/responses/images.h"
#include "node/api/responses/imports.h"
#include "node/api/responses/jobs.h"
#include "node/api/responses/nodes.h"
#include "node/api/responses/table.h"
#include "node/api/responses/volumes.h"

namespace shoal::api {

#define ROW(field) Row(#field, v.field)

template <class Base>
static Row base(Base& value) {
    return {"", value};
}

static Table table(const char* name, const auto&... rows) {
    return {name, {rows...}};
}

static Table table_of(Replica& v) {
    return table("Replica", ROW(state), ROW(node), ROW(epoch), ROW(restarts), ROW(since),
                 ROW(detail), ROW(ports), ROW(port_ranges), ROW(address).optional(), ROW(health),
                 ROW(check_failures), ROW(check_output).as("secret"), ROW(exit_code),
                 ROW(canary).if_set());
}

static Table table_of(Slot& v) {
    return table("Slot", base<Replica>(v), ROW(index), ROW(of).if_set(), ROW(last_node).if_set(),
                 ROW(outdated).if_set(), ROW(successor), ROW(attempt));
}

static Table table_of(JobSlot& v) {
    return table("JobSlot", base<Slot>(v), ROW(job).as("job"));
}

static Table table_of(EndingSlot& v) {
    return table("EndingSlot", ROW(job).as("job"), ROW(index), ROW(node), ROW(standing),
                 ROW(reachable), ROW(state), ROW(since), ROW(detail), ROW(of).if_set());
}

static Table table_of(Stream& v) {
    return table("Stream", ROW(slot), ROW(epoch), ROW(stream), ROW(job).if_set(),
                 ROW(node).if_set());
}

static Table table_of(LogLine& v) {
    return table("LogLine", base<Stream>(v), ROW(at), ROW(text), ROW(text_base64),
                 ROW(partial).if_set());
}

static Table table_of(LogGap& v) {
    return table("LogGap", base<Stream>(v), ROW(bytes));
}

static Table table_of(Attachment& v) {
    return table("Attachment", ROW(run), ROW(state));
}

static Table table_of(LoggedContainer& v) {
    return table("LoggedContainer", ROW(slot), ROW(epoch), ROW(live), ROW(stdout_bytes),
                 ROW(stderr_bytes), ROW(written), ROW(attached));
}

static Table table_of(LogPage& v) {
    return table("LogPage", ROW(node).optional(), ROW(job).optional(), ROW(lines), ROW(gaps),
                 ROW(containers).optional(), ROW(cursor), ROW(more));
}

static Table table_of(ReleaseLine& v) {
    return table("ReleaseLine", ROW(state), ROW(generation), ROW(summary));
}

static Table table_of(JobRelease& v) {
    return table("JobRelease", base<ReleaseLine>(v), ROW(job).as("job"));
}

static Table table_of(ReleaseStatus& v) {
    return table("ReleaseStatus", ROW(wanted), ROW(updated), ROW(healthy), ROW(steady));
}

static Table table_of(ReleaseFailure& v) {
    return table("ReleaseFailure", ROW(reason), ROW(index), ROW(node), ROW(epoch),
                 ROW(hook).if_set());
}

static Table table_of(Canaries& v) {
    return table("Canaries", ROW(wanted), ROW(ready), ROW(weight));
}

static Table table_of(Release& v) {
    return table("Release", base<ReleaseLine>(v), base<ReleaseStatus>(v), ROW(number),
                 ROW(awaits_verdict), ROW(wait_ms), ROW(failure), ROW(canary),
                 ROW(retires).if_set(), ROW(deferred).if_set(), ROW(removed_guards).if_set());
}

static Table table_of(RolloutJob& v) {
    return table("RolloutJob", ROW(name), ROW(action), ROW(state), ROW(wanted), ROW(ready));
}

static Table table_of(Rollout& v) {
    return table("Rollout", ROW(id), ROW(number), ROW(state), ROW(rollback), ROW(deadline_ms),
                 ROW(decisive), ROW(jobs), ROW(job).as("job").if_set(), ROW(failure),
                 ROW(removed_guards).if_set());
}

static Table table_of(Before& v) {
    return table("Before", ROW(generation), ROW(release), ROW(image));
}

static Table table_of(ReleasedJob& v) {
    return table("ReleasedJob", ROW(name), ROW(state), ROW(created), ROW(changed));
}

static Table table_of(PastRelease& v) {
    return table("PastRelease", ROW(release), ROW(number), ROW(at), ROW(user), ROW(node),
                 ROW(message), ROW(state), ROW(jobs), ROW(has_rollout).optional());
}

static Table table_of(ChangedField& v) {
    return table("FieldChange", ROW(field), ROW(replaces_containers), ROW(text));
}

static Table table_of(JobChange& v) {
    return table("JobChange", ROW(name), ROW(action), ROW(changes));
}

static Table table_of(ReleaseDiff& v) {
    return table("ReleaseDiff", ROW(from), ROW(to), ROW(jobs));
}

static Table table_of(RollbackStep& v) {
    return table("RollbackStep", base<JobChange>(v), ROW(reason));
}

static Table table_of(RollbackPlan& v) {
    return table("RollbackPlan", ROW(from), ROW(from_id), ROW(to), ROW(jobs), ROW(removed),
                 ROW(secrets).if_set());
}

static Table table_of(JobRun& v) {
    return table("JobRun", ROW(time), ROW(state), ROW(detail), ROW(twice), ROW(node),
                 ROW(started).if_set(), ROW(first_epoch), ROW(last_epoch), ROW(request).if_set(),
                 ROW(took_ms), ROW(exit_code));
}

static Table table_of(RequestedRun& v) {
    return table("RequestedRun", ROW(request), ROW(time));
}

static Table table_of(JobSummary& v) {
    return table("JobSummary", ROW(name).as("job"), ROW(image), ROW(mode), ROW(ports),
                 ROW(hooks).optional(), ROW(hook_data).if_set(), ROW(state).optional(),
                 ROW(replicas), ROW(healthy), ROW(generation), ROW(conflict), ROW(expires).if_set(),
                 ROW(expired).when(!v.expires.empty()), ROW(trigger).if_set(),
                 ROW(suspended).when(!v.trigger.empty()), ROW(next_run).if_set(), ROW(last_run),
                 ROW(requested_run));
}

static Table table_of(JobLine& v) {
    return table("JobLine", base<JobSummary>(v), ROW(pending), ROW(sealed).if_set(),
                 ROW(schedules).if_set(), ROW(release));
}

static Table table_of(Losing& v) {
    return table("Losing", ROW(author), ROW(at), ROW(deleted));
}

static Table table_of(JobStatus& v) {
    return table("JobStatus", base<JobSummary>(v), ROW(losing), ROW(release).optional(false),
                 ROW(before), ROW(slots), ROW(runs).when(!v.trigger.empty()),
                 ROW(timezone_outdated), ROW(platforms), ROW(platforms_outdated));
}

static Table table_of(Pending& v) {
    return table("Pending", ROW(index), ROW(sentence), ROW(of).if_set());
}

static Table table_of(Bid& v) {
    return table("Bid", ROW(node), ROW(bids), ROW(price), ROW(reasons), ROW(age_s));
}

static Table table_of(Explanation& v) {
    return table("Explanation", ROW(name).as("job"), ROW(coordinator), ROW(wanted), ROW(healthy),
                 ROW(pending), ROW(nodes), ROW(remark).if_set(), ROW(release));
}

static Table table_of(JobMount& v) {
    return table("JobMount", ROW(type), ROW(source), ROW(target), ROW(subpath), ROW(fs_type),
                 ROW(device), ROW(options), ROW(read_only), ROW(shared), ROW(external));
}

static Table table_of(JobDependency& v) {
    return table("JobDependency", ROW(job), ROW(condition), ROW(required));
}

static Table table_of(JobProbe& v) {
    return table("JobProbe", ROW(follow_redirects));
}

static Table table_of(JobContainer& v) {
    return table("JobContainer", ROW(image));
}

static Table table_of(MountedFile& v) {
    return table("MountedFile", ROW(target), ROW(container), ROW(digest));
}

static Table table_of(JobDetails& v) {
    return table("JobDetails", base<JobStatus>(v), ROW(labels), ROW(mounts), ROW(after),
                 ROW(constraints), ROW(publish), ROW(on_volume_node_loss), ROW(ttl_ms), ROW(probes),
                 ROW(files), ROW(containers));
}

static Table table_of(Resources& v) {
    return table("Resources", ROW(cpus), ROW(memory));
}

static Table table_of(Link& v) {
    return table("Link", ROW(standing), ROW(standing_s).optional(false), ROW(answer),
                 ROW(heard_s).or_null(), ROW(rtt_ms).or_null(), ROW(udp_blocked), ROW(tcp_blocked),
                 ROW(local_health), ROW(announced), ROW(way).optional(),
                 ROW(way_detail).optional());
}

static Table table_of(LinkTo& v) {
    return table("LinkTo", base<Link>(v), ROW(id), ROW(calls_from));
}

static Table table_of(NodeLinks& v) {
    return table("NodeLinks", ROW(node), ROW(id), ROW(links), ROW(address_warning).optional());
}

static Table table_of(Vote& v) {
    return table("Vote", ROW(witness), ROW(found));
}

static Table table_of(Verdict& v) {
    return table("Verdict", ROW(accuser), ROW(votes));
}

static Table table_of(Maintenance& v) {
    return table("Maintenance", ROW(mode), ROW(drain_deadline).or_null(), ROW(applied),
                 ROW(shutdown));
}

static Table table_of(Node& v) {
    return table("Node", base<Link>(v), base<Maintenance>(v), ROW(name), ROW(id), ROW(self),
                 ROW(address), ROW(zone), ROW(labels), ROW(version), ROW(platform), ROW(level),
                 ROW(counts_for_level), ROW(incarnation), ROW(draining), ROW(capacity),
                 ROW(committed), ROW(replicas), ROW(runtime), ROW(routes), ROW(privileged),
                 ROW(binds), ROW(share_servers), ROW(detail), ROW(verdict).or_null(),
                 ROW(exclusion).optional(), ROW(disk_warning).optional());
}

static Table table_of(NodeReplica& v) {
    return table("NodeReplica", ROW(job).as("job"), ROW(index), ROW(epoch), ROW(state),
                 ROW(canary));
}

static Table table_of(RemainingReplica& v) {
    return table("RemainingReplica", base<NodeReplica>(v), ROW(detail));
}

static Table table_of(NodeSlot& v) {
    return table("NodeSlot", base<NodeReplica>(v), ROW(restarts), ROW(detail));
}

static Table table_of(NodeDetails& v) {
    return table("NodeDetails", base<Node>(v), ROW(slots));
}

static Table table_of(Drain& v) {
    return table("Drain", base<Maintenance>(v), ROW(name), ROW(standing), ROW(remark),
                 ROW(replicas), ROW(finished));
}

static Table table_of(DiskUsage& v) {
    return table("DiskUsage", ROW(use), ROW(path), ROW(size_bytes), ROW(free_bytes), ROW(inodes),
                 ROW(free_inodes), ROW(low_space), ROW(low_inodes));
}

static Table table_of(HostUsage& v) {
    return table("HostUsage", ROW(node), ROW(cpus), ROW(load1), ROW(load5), ROW(load15),
                 ROW(memory_bytes), ROW(memory_available_bytes), ROW(disks));
}

static Table table_of(HostStats& v) {
    return table("HostStats", ROW(hosts));
}

static Table table_of(Seed& v) {
    return table("Seed", ROW(address), ROW(error), ROW(rejected));
}

static Table table_of(Absent& v) {
    return table("Absent", ROW(name), ROW(standing), ROW(standing_s));
}

static Table table_of(LoneImage& v) {
    return table("LoneImage", ROW(image), ROW(node));
}

static Table table_of(SharedPort& v) {
    return table("SharedPort", ROW(port), ROW(job).as("job"), ROW(reach), ROW(detail));
}

static Table table_of(Network& v) {
    return table("Network", ROW(subnet), ROW(tunnel), ROW(tunnel_port), ROW(ports));
}

static Table table_of(Warning& v) {
    return table("Warning", ROW(kind), ROW(text), ROW(job).as("job").if_set(),
                 ROW(volume).as("volume").if_set());
}

static Table table_of(Status& v) {
    const bool in_cluster = !v.cluster.empty();
    return table("Status", ROW(node), ROW(id).or_null(), ROW(state), ROW(cluster).or_null(),
                 ROW(address).or_null(), ROW(version), ROW(uptime_s), ROW(data_dir), ROW(runtime),
                 ROW(containerd_socket).optional(), ROW(seeds), ROW(warnings).as("[warning]"),
                 ROW(warning_details).when(in_cluster), ROW(network).or_null().optional(),
                 ROW(trust).or_null().optional(), ROW(disputes).when(in_cluster),
                 ROW(settled).when(in_cluster), ROW(nodes).when(in_cluster),
                 ROW(absent).when(in_cluster), ROW(lone_images).when(in_cluster),
                 ROW(jobs).when(in_cluster), ROW(replicas_wanted).when(in_cluster),
                 ROW(replicas_healthy).when(in_cluster), ROW(replicas_complete).when(in_cluster),
                 ROW(releases).when(in_cluster), ROW(capacity).when(in_cluster),
                 ROW(committed).when(in_cluster));
}

static Table table_of(ImportContainer& v) {
    return table("ImportContainer", ROW(name), ROW(service), ROW(image), ROW(restart),
                 ROW(running));
}

static Table table_of(ImportVolume& v) {
    return table("ImportVolume", ROW(name), ROW(source), ROW(size));
}

static Table table_of(ImportReport& v) {
    return table("ImportReport", ROW(release), ROW(deployed), ROW(containers), ROW(volumes),
                 ROW(images), ROW(differences));
}

static Table table_of(ImportStep& v) {
    return table("ImportStep", ROW(progress), ROW(result).optional());
}

static Table table_of(DockerWriter& v) {
    return table("DockerWriter", ROW(container), ROW(service), ROW(running), ROW(blocks),
                 ROW(source), ROW(path), ROW(volume));
}

static Table table_of(DockerReport& v) {
    return table("DockerReport", ROW(found), ROW(problem), ROW(writers), ROW(idle_volumes),
                 ROW(importing));
}

static Table table_of(AddressNode& v) {
    return table("AddressNode", ROW(node), ROW(state), ROW(problem), ROW(target));
}

static Table table_of(FloatingAddress& v) {
    return table("FloatingAddress", ROW(address), ROW(constraints), ROW(provider), ROW(unwitnessed),
                 ROW(external), ROW(state), ROW(node), ROW(since), ROW(note), ROW(nodes));
}

static Table table_of(VolumeLocation& v) {
    return table("VolumeLocation", ROW(node), ROW(node_id), ROW(standing));
}

static Table table_of(VolumeCopy& v) {
    return table("VolumeCopy", base<VolumeLocation>(v), ROW(id), ROW(state), ROW(origin).if_set(),
                 ROW(volumes), ROW(usable), ROW(round), ROW(attempt), ROW(pause_ms), ROW(size),
                 ROW(error), ROW(takeover_obstacle), ROW(host_directories), ROW(since).if_set(),
                 ROW(age_s), ROW(path).if_set());
}

static Table table_of(VolumeReplica& v) {
    return table("VolumeReplica", ROW(slot).as("replica"), ROW(state), ROW(detail), ROW(restarts),
                 ROW(since).if_set());
}

static Table table_of(VolumeGroup& v) {
    return table("VolumeGroup", ROW(id), ROW(volumes), ROW(excluded), ROW(copies), ROW(phase),
                 ROW(round), ROW(shortage), ROW(takeover_after_ms));
}

static Table table_of(VolumeMove& v) {
    return table("VolumeMove", ROW(group), ROW(round), ROW(from), ROW(to), ROW(to_id),
                 ROW(to_standing), ROW(active), ROW(error), ROW(cause).if_set(),
                 ROW(sealed).if_set());
}

static Table table_of(VolumeBackup& v) {
    return table("VolumeBackup", ROW(id), ROW(error), ROW(age_s), ROW(tried_age_s));
}

static Table table_of(Volume& v) {
    return table("Volume", base<VolumeLocation>(v), ROW(name), ROW(volume).as("volume"), ROW(index),
                 ROW(state), ROW(condition).optional(), ROW(holder), ROW(used),
                 ROW(recoverable).optional(), ROW(since), ROW(job), ROW(target).if_set(),
                 ROW(slots), ROW(projects).if_set(), ROW(path).if_set(), ROW(expires).if_set(),
                 ROW(size), ROW(size_is_whole), ROW(standbys), ROW(kept), ROW(tasks), ROW(replicas),
                 ROW(group).when(!v.group.id.empty()), ROW(move).when(!v.move.group.empty()),
                 ROW(backup));
}

static Table table_of(Weakness& v) {
    return table("Weakness", ROW(code), ROW(job).as("job").if_set(), ROW(detail), ROW(fix));
}

static Table table_of(JobFailover& v) {
    return table("JobFailover", ROW(job).as("job"), ROW(outcome), ROW(detail), ROW(lost),
                 ROW(remaining), ROW(replaced), ROW(after_ms).if_set(), ROW(data_loss_ms).if_set(),
                 ROW(to).if_set());
}

static Table table_of(AddressFailover& v) {
    return table("AddressFailover", ROW(address), ROW(node), ROW(survives));
}

static Table table_of(NodeFailover& v) {
    return table("NodeFailover", ROW(node), ROW(standing), ROW(jobs), ROW(weaknesses));
}

static Table table_of(Failover& v) {
    return table("Failover", ROW(nodes), ROW(omitted), ROW(absent), ROW(addresses), ROW(advice));
}

static Table table_of(ImageStatus& v) {
    return table("ImageStatus", ROW(job).as("job"), ROW(container), ROW(image), ROW(digest),
                 ROW(latest), ROW(state), ROW(detail), ROW(command));
}

static Table table_of(PrunedImages& v) {
    return table("PrunedImages", ROW(removed), ROW(bytes), ROW(names));
}

#undef ROW

template <class... Responses>
static Shapes shapes_of() {
    Shapes out{{"Cause", "cause?:text output?:secret output_at?:number"}};
    (describe_field<Responses>(out), ...);
    return out;
}

const Shapes& response_shapes() {
    static const Shapes kShapes =
        shapes_of<JobSlot, EndingSlot, LogPage, PastRelease, ReleaseDiff, RollbackPlan, Rollout,
                  JobLine, JobStatus, Explanation, NodeLinks, NodeDetails, Drain, Status, Volume,
                  HostUsage, Failover, ImageStatus, PrunedImages, FloatingAddress, ImportStep,
                  DockerReport>();
    return kShapes;
}

// The types that other sources read or write as a whole.
template const Codec& codec_of<Drain>();
template const Codec& codec_of<EndingSlot>();
template const Codec& codec_of<Explanation>();
template const Codec& codec_of<FloatingAddress>();
template const Codec& codec_of<Failover>();
template const Codec& codec_of<HostStats>();
template const Codec& codec_of<HostUsage>();
template const Codec& codec_of<ImportReport>();
template const Codec& codec_of<ImportStep>();
template const Codec& codec_of<DockerReport>();
template const Codec& codec_of<JobDetails>();
template const Codec& codec_of<JobLine>();
template const Codec& codec_of<JobRun>();
template const Codec& codec_of<JobSlot>();
template const Codec& codec_of<JobStatus>();
template const Codec& codec_of<LinkTo>();
template const Codec& codec_of<LogPage>();
template const Codec& codec_of<Node>();
template const Codec& codec_of<NodeDetails>();
template const Codec& codec_of<NodeLinks>();
template const Codec& codec_of<PastRelease>();
template const Codec& codec_of<ImageStatus>();
template const Codec& codec_of<PrunedImages>();
template const Codec& codec_of<ReleaseDiff>();
template const Codec& codec_of<RemainingReplica>();
template const Codec& codec_of<Resources>();
template const Codec& codec_of<RollbackPlan>();
template const Codec& codec_of<Rollout>();
template const Codec& codec_of<Status>();
template const Codec& codec_of<Volume>();
template const Codec& codec_of<VolumeMove>();

}  // namespace shoal::api
