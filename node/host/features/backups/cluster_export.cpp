#include "node/host/features/backups/cluster_export.h"

#include "node/agent/node_settings.h"
#include "node/agent/secret_content.h"
#include "node/api/content.h"
#include "node/api/image_name.h"
#include "node/api/stopped.h"
#include "node/host/core/isolation_policy.h"
#include "node/host/core/member_images.h"
#include "node/host/features/backups/history.h"
#include "node/host/features/backups/state_schedule.h"
#include "node/host/features/gateway/backup_entries.h"
#include "node/host/router/field_reader.h"
#include "node/images/records.h"
#include "node/job/pod.h"
#include "node/job/stored_files.h"
#include "placement/model/copy_index.h"
#include "placement/rules/released_secret.h"
#include "placement/rules/slots.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::backup {
namespace {

constexpr int kExportFormat = 1;

bool is_exported_key(const std::string& key) {
    if (key == agent::secret_key(kTargetSecret)) return false;
    return key.starts_with(agent::kKvPrefix) || key.starts_with(placement::kSecretPrefix) ||
           key.starts_with(job::kPiecePrefix) || key.starts_with(agent::kImagePrefix) ||
           key.starts_with(volume_owner_key("")) || key.starts_with(gateway::kStatePrefix);
}

// Such a job must not run again on restored data, unless another job waits for it.
bool has_run_once(const placement::View& view, const job::Spec& spec) {
    if (job::has_trigger(spec) || spec.global || view.dependents.contains(spec.name)) return false;
    std::set<std::uint32_t> completed;
    bool has_ended = false;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            const bool is_complete = claim.state == placement::ClaimState::Complete;
            const bool is_over = placement::is_over(claim, spec);
            has_ended = has_ended || is_complete || is_over;
            if (is_complete && is_over && slot.index < spec.replicas) completed.insert(slot.index);
        }
    }
    return placement::runs_once(view, spec) ? has_ended : completed.size() == spec.replicas;
}

void collect_job(const Member& member, job::Spec spec, ClusterExport& out) {
    if (job::is_hook(spec) || spec.remove_after_ms != 0) return;
    if (spec.replicas != 0 && has_run_once(member.cluster().view(), spec)) {
        spec.container.labels[api::kStoppedLabel] = std::to_string(std::exchange(spec.replicas, 0));
        out.notes.push_back("job " + spec.name + " had finished, so it is restored as stopped");
    }
    for (const auto& image : job::pod_images(spec.container)) {
        if (!member.images().pretends() && !api::digest_in(image).empty() &&
            !images::is_from_registry(member.cluster(), image)) {
            out.images.insert(image);
        }
    }
    out.jobs.push_back(portable_job(std::move(spec)));
}

void collect_volumes(const placement::View& view, ClusterExport& out) {
    for (const auto& [id, records] : view.volumes) {
        out.volumes.insert(id);
    }
    for (const auto& [key, copy] : placement::copy_index(view).copies()) {
        for (const auto& volume : copy.volumes) {
            out.volumes.insert(volume.id);
        }
    }
    // The records of a volume disappear when its node is forgotten, but its backups remain.
    for (const auto& spec : out.jobs) {
        auto slots = placement::slots_when_running(view, spec);
        if (slots.empty() && !spec.global) slots.emplace_back();  // It may be started again.
        for (const auto& slot : slots) {
            const auto mounted = job::volumes_of(spec.container.mounts, slot.index);
            out.volumes.insert(mounted.begin(), mounted.end());
        }
    }
    std::erase_if(out.volumes, [&](const VolumeId& id) {
        if (!is_excluded(view, id)) return false;
        out.notes.push_back(fmt::format("volume {} is excluded from backups, and starts empty",
                                        job::to_string(id)));
        return true;
    });
}

void collect_isolation(const ClusterView& cluster, ClusterExport& out) {
    for (const auto& spec : out.jobs) {
        out.isolated.push_back(spec.name);
        if (!isolation::is_exempt(cluster, spec.name)) continue;
        out.notes.push_back(fmt::format(
            "job {} could reach other projects; in a new cluster, repeat shoal isolation allow",
            spec.name));
    }
}

Result<ClusterExport> collect(const Member& member) {
    const auto& cluster = member.cluster();
    ClusterExport out{.rebalance = agent::read_rebalance_setting(cluster.store())};
    for (const auto& [name, known] : cluster.view().jobs) {
        if (known.spec) collect_job(member, *placement::serving_version(cluster.view(), name), out);
    }
    collect_volumes(cluster.view(), out);
    collect_isolation(cluster, out);
    for (const auto& [key, held] : cluster.store().map().all()) {
        const auto* version = is_exported_key(key) ? cluster.store().find(key) : nullptr;
        if (version != nullptr && !version->tombstone)
            out.entries[key] = portable_entry(cluster, key, version->body);
    }
    for (const auto& [name, scope] : cluster.view().secrets.all()) {
        if (scope.nodes.empty()) continue;
        out.entries.erase(agent::secret_key(name));
        out.notes.push_back(fmt::format("secret {} was limited to some nodes; set it again", name));
    }
    gateway::prepare_export(cluster, out.entries);
    return out;
}

std::optional<placement::RebalanceSetting> exported_rebalance_setting(FieldReader& in) {
    if (in.value("rebalance").is_null()) return std::nullopt;
    auto setting = in.nested("rebalance");
    return placement::RebalanceSetting{
        setting.flag("automatic"),
        std::max(setting.number("after_ms", placement::kQuietMsMax), placement::kQuietMsMin)};
}

// An export has no hook jobs, so a service that waited for them would never start.
void drop_waits_for_hooks(ClusterExport& state) {
    for (job::Spec& spec : state.jobs) {
        const auto is_hook = [&](const job::After& after) {
            return after.job.starts_with(spec.name + "/pre-") &&
                   std::ranges::count(state.jobs, after.job, &job::Spec::name) == 0;
        };
        if (std::erase_if(spec.after, is_hook) == 0) continue;
        state.notes.push_back(
            "job " + spec.name +
            " is saved without its pre_start hooks; 'shoal up' brings them back and runs them");
    }
}

// restic cannot list the repositories of a target, so permanent snapshots name them in their tags.
Result<void> list_volumes(const Task& task, const std::vector<Snapshot>& known,
                          const std::vector<VolumeId>& saved) {
    const auto listed = listed_volumes(known, task.worker->cluster);
    std::string tags;
    for (const auto& id : saved) {
        if (!listed.contains(id)) tags += ",volume=" + job::to_string(id);
    }
    if (tags.empty()) return {};
    tags = fmt::format("run={},cluster={}{}", Clock{}.wall().ms, task.worker->cluster, tags);
    return task.exports()
        .run({"backup", "--host=shoal", "--stdin", "--stdin-filename=tags", "--tag=" + tags}, tags)
        .transform([](const auto&) {});
}

}  // namespace

std::set<VolumeId> listed_volumes(const std::vector<Snapshot>& known, const std::string& cluster) {
    std::set<VolumeId> out;
    for (const auto& snapshot : known) {
        if (snapshot.value("cluster") != cluster) continue;
        for (const auto& name : snapshot.values("volume")) {
            if (const auto id = parse_volume(name)) out.insert(*id);
        }
    }
    return out;
}

Blob portable_entry(const ClusterView& cluster, const std::string& key, const Blob& body) {
    if (!key.starts_with(placement::kSecretPrefix)) return body;
    const auto stored = placement::decode_secret(body.view());
    if (!stored || stored->release.empty()) return body;
    auto secret = placement::secret_in_use(cluster.view(),
                                           key.substr(placement::kSecretPrefix.size()), *stored);
    secret.number = 0;
    return Blob{placement::encode_secret(secret)};
}

job::Spec portable_job(job::Spec spec) {
    spec.before.reset();
    spec.hold = {};
    spec.release = {};
    spec.hooks = {};
    spec.trigger = {};
    spec.run = {};
    return spec;
}

std::string encode_export(const ClusterExport& state) {
    json out{{"format", kExportFormat},
             {"images", state.images},
             {"origins", state.origins},
             {"isolated", state.isolated},
             {"notes", state.notes}};
    for (const auto& spec : state.jobs) {
        out["jobs"].push_back(api::to_base64(to_text(job::encode(spec))));
    }
    for (const auto& [key, value] : state.entries) {
        out["entries"][key] = api::to_base64(to_text(value.view()));
    }
    for (const auto& id : state.volumes) {
        out["volumes"].push_back(job::to_string(id));
    }
    if (state.rebalance) {
        out["rebalance"] = {{"automatic", state.rebalance->is_automatic},
                            {"after_ms", state.rebalance->quiet_ms}};
    }
    return out.dump(-1, ' ', false, json::error_handler_t::replace);
}

Result<void> export_cluster(const Task& task, const std::vector<Snapshot>& known,
                            const std::vector<VolumeId>& saved) {
    if (auto listed = list_volumes(task, known, saved); !listed) return listed;
    auto state = task.worker->on_loop<ClusterExport>(collect);
    if (!state) return fail(state.error());
    state->origins = task.target.origins;
    const auto now = Clock{}.wall();
    auto own = known;
    std::erase_if(
        own, [&](const Snapshot& one) { return one.value("cluster") != task.worker->cluster; });
    Words command{"backup", "--host=shoal", "--stdin", "--stdin-filename=cluster.json",
                  fmt::format("--tag=run={},order={},cluster={},jobs={}", now.ms,
                              next_order(own, now.ms), task.worker->cluster, state->jobs.size())};
    for (const auto& image : state->images) {
        command.push_back("--tag=uses=" + image_mark(image));
    }
    // The secrets pass through memory only.
    const auto exported = task.exports().run(command, encode_export(*state));
    if (!exported) return fail(exported.error());
    auto expired = expired_exports(own, state->images, now);
    for (const auto& snapshot : own) {
        state->images.erase(snapshot.value("image"));
    }
    Result<void> result;
    for (const auto& image : state->images) {
        const auto done = export_image(task, image);
        if (done) continue;
        result = fail(Errc::Io,
                      fmt::format("an image was not saved\n{}: {}", image, done.error().detail));
    }
    if (auto checked = task.exports().check(); !checked) return checked;
    if (!expired.empty()) {
        expired.insert(expired.begin(), {"forget", "--prune"});
        (void)task.exports().run(expired);  // The next export tries it again.
    }
    if (result) publish_export_result(task, {});
    return result;
}

Result<ClusterExport> read_export(const Task& task, const Snapshot& snapshot) {
    const auto text = task.exports().run({"dump", "--no-lock", snapshot.id, "/cluster.json"});
    return text ? parse_export(*text) : fail(text.error());
}

Result<ClusterExport> parse_export(const std::string& text) {
    const Error unreadable{Errc::Io, "the export is damaged, or needs a newer version of shoal"};
    const auto object = json::parse(text, nullptr, false);
    if (!object.is_object()) return fail(unreadable);
    std::string wrong;
    FieldReader in{object, wrong};
    if (in.value("format") != kExportFormat) return fail(unreadable);
    const auto images = in.texts("images");
    ClusterExport out{.images = {images.begin(), images.end()},
                      .origins = in.texts("origins"),
                      .notes = in.texts("notes"),
                      .isolated = in.texts("isolated"),
                      .rebalance = exported_rebalance_setting(in)};
    for (const auto& coded : in.texts("jobs")) {
        auto spec = job::decode(to_bytes(api::from_base64(coded).value_or("")));
        if (!spec) return fail(unreadable);
        out.jobs.push_back(std::move(*spec));
    }
    // FieldReader::text_map() would confuse keys that differ only in case.
    for (const auto& [key, coded] : in.value("entries").items()) {
        if (!coded.is_string()) return fail(unreadable);
        const auto value = api::from_base64(coded.get<std::string>());
        if (!value || !is_exported_key(key)) return fail(unreadable);
        out.entries[key] = to_blob(*value);
    }
    for (const auto& name : in.texts("volumes")) {
        const auto id = parse_volume(name);
        if (!id) return fail(unreadable);
        out.volumes.insert(*id);
    }
    if (!wrong.empty()) return fail(unreadable);
    drop_waits_for_hooks(out);
    return out;
}

std::vector<Snapshot> other_exports(const Task& task, const std::vector<Snapshot>& known) {
    std::set<std::string> seen{task.worker->cluster};
    std::vector<Snapshot> out;
    for (const auto& snapshot : known) {
        if (!snapshot.is_export()) continue;
        if (seen.insert(snapshot.value("cluster")).second) out.push_back(snapshot);
    }
    return out;
}

std::string describe_export(const Snapshot& snapshot) {
    return fmt::format("cluster {} (jobs: {}, saved {})", snapshot.value("cluster"),
                       snapshot.value("jobs"), show_time(snapshot.run()));
}

}  // namespace shoal::host::backup
