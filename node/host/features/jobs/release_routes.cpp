#include "node/host/features/jobs/release_routes.h"

#include "node/agent/release_records.h"
#include "node/agent/secret_content.h"
#include "node/api/endpoints/secrets.h"
#include "node/api/job_json.h"
#include "node/api/json.h"
#include "node/host/features/jobs/admission.h"
#include "node/host/features/jobs/history_routes.h"
#include "node/host/features/jobs/job_ownership.h"
#include "node/host/features/jobs/job_routes.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/preparation.h"
#include "node/host/features/jobs/release_operation.h"
#include "node/host/features/secrets/secret_requests.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/rules/released_secret.h"
#include "placement/rules/rollback.h"

#include <algorithm>

namespace shoal::host {
namespace {

static_assert(api::kReleaseDeadlineMaxMs == job::kReleaseSpanMax);

// Whether all containers of the job are known to have that value already. Nothing records which
// value a container has read, so the evidence is that the secret has never had another value, or
// that the job was created or successfully restarted since a release of its project stored it.
bool runs_with_secret(const ClusterView& cluster, const std::string& job_name,
                      const std::string& secret, const Blob& value) {
    const auto& view = cluster.view();
    const auto known = agent::find_secret(cluster.store(), secret);
    if (!known || known->value != value ||
        placement::secret_in_use(view, secret, *known).value != value)
        return false;
    const auto key = agent::secret_key(secret);
    if (cluster.store().map().conflict(key)) return false;
    const store::Version& stored = *cluster.store().find(key);
    if (stored.parent == 0) return true;
    if (known->release != placement::release_name(job::project_of(job_name), stored.submission))
        return false;
    const auto has_read_it = [&](const placement::ReleaseRecord& version) {
        const job::ReleaseInfo& release = version.spec.release;
        const bool is_since = release.id == stored.submission || release.number > known->number;
        return release.first > known->number ||
               (is_since && release.changes_secrets &&
                version.outcome == placement::RecordedOutcome::Good);
    };
    return std::ranges::any_of(agent::read_history(cluster.store(), view, job_name), has_read_it);
}

Result<api::NewRelease> read_release_body(const CallOf<api::kReleaseProject>& call) {
    const auto invalid_list = [](const std::string& name) {
        return fail(Errc::Malformed, name + ": " + api::kExpectedReleaseList);
    };
    auto body = call.read_body();
    if (!body) {
        // The error for a field of a secret names it as "secrets.name".
        const auto [field, problem] = field_and_problem(body.error());
        if (field != "secrets") return body;
        return api::member(call.body, "secrets").is_array()
                   ? fail(Errc::Malformed, "secrets." + problem)
                   : invalid_list("secrets");
    }
    if (body->only_outdated && !body->restart_users)
        return fail(Errc::Malformed, "only_outdated: needs restart_users");
    if (body->jobs.size() > job::kReleaseMembersMax) return invalid_list("jobs");
    if (body->secrets.size() > job::kReleaseMembersMax) return invalid_list("secrets");
    return body;
}

class ReleaseReader {
public:
    ReleaseReader(const Call& call, const WriteOptions& options, agent::ClientRelease release)
        : call_(call), options_(options), out_{call.caller, std::move(release)} {}

    OperationResult<jobs::ReleaseRequest> read(const api::NewRelease& body) {
        auto& release = out_.release;
        release.removals = body.remove;
        release.kept = body.keep;
        release.rollback = body.rollback.value_or(false);
        release.rolls_back_by_default = !body.rollback;
        release.deadline_ms = body.deadline_ms;
        release.info.starts_here = body.start_here;
        out_.based_on = body.based_on;
        out_.dry_run = body.dry_run.value_or(false);
        if (out_.dry_run) out_.caller.audit.reset();  // It changes no job and no secret.
        OperationResult<void> good;
        const auto each = [&](const auto& items, auto add) {
            for (auto item = items.begin(); good && item != items.end(); ++item) {
                good = (this->*add)(*item);
            }
        };
        each(release.removals, &ReleaseReader::add_name);
        each(release.kept, &ReleaseReader::add_name);
        each(body.secrets, &ReleaseReader::add_secret);
        each(body.jobs, &ReleaseReader::add_job);
        each(body.restart, &ReleaseReader::add_restart);
        if (good && body.restart_users) good = restart_users(body.only_outdated);
        if (!good) return reject(good.error());
        return std::move(out_);
    }

private:
    OperationResult<void> add_name(const std::string& name) {
        const auto& project = out_.release.project;
        if (!job::is_name(name) || job::project_of(name) != project) {
            return reject(Errc::Malformed, "'" + name.substr(0, 128) +
                                               "' is not the name of a job in project " + project);
        }
        if (!names_.insert(name).second)
            return reject(Errc::Malformed, "job '" + name + "' is listed twice");
        if (names_.size() <= job::kReleaseMembersMax) return {};
        return reject(Errc::TooLarge, "a release can have at most 500 jobs");
    }

    OperationResult<void> add_job(const nlohmann::json& body) {
        auto spec = api::parse_job(body);
        if (!spec) {
            return reject(spec.error().code, "jobs[" + std::to_string(out_.submitted.size()) +
                                                 "]: " + spec.error().detail);
        }
        if (auto good = add_name(spec->name); !good) return good;
        out_.submitted.insert(spec->name);
        jobs::adapt_to_token(call_.member().cluster(), call_.caller, *spec);
        auto prepared =
            jobs::prepare_submission(call_.member(), *spec, options_, out_.release.info);
        if (!prepared) return reject(jobs::about_job(spec->name, prepared.error()));
        out_.release.jobs.push_back(std::move(*prepared));
        return {};
    }

    OperationResult<void> add_restart(const std::string& name) {
        if (auto good = add_name(name); !good) return good;
        const auto& cluster = call_.member().cluster();
        const job::Spec* current = cluster.view().spec(name);
        if (current == nullptr) return reject(no_such_job(cluster, name, Guess::Sure));
        job::Spec spec = *current;
        job::request_restart(spec, *current);
        spec.release = agent::release_of(cluster.store(), spec);
        out_.release.jobs.push_back(jobs::client_job(call_.member(), std::move(spec), options_));
        return {};
    }

    OperationResult<void> add_secret(const api::ReleaseSecret& secret) {
        if (const auto why = job::secret_name_error(secret.name); !why.empty())
            return reject(Errc::Malformed, "secrets.name: " + why);
        if (!secret.project.empty() && secret.project != out_.release.project)
            return reject(Errc::Malformed, "secrets.project: expected the project of the release");
        auto allowed =
            allow(out_.caller, api::kPutSecret, secret.name, {.project = secret.project});
        if (!allowed) return allowed;
        Call single = call_;
        single.name = secret.name;
        auto record =
            requested_secret(single, {.value_base64 = secret.value_base64}, secret.project);
        if (!record) return reject(record.error());
        out_.release.secrets[secret.name] = std::move(*record);
        return {};
    }

    [[nodiscard]] bool has_all_secrets(const job::Spec& spec) const {
        return std::ranges::all_of(spec.container.secrets, [&](const job::SecretMount& mount) {
            const auto written = out_.release.secrets.find(mount.source);
            return written == out_.release.secrets.end() ||
                   runs_with_secret(call_.member().cluster(), spec.name, mount.source,
                                    written->second.value);
        });
    }

    // Jobs that run once are left out, because a restart would run them again.
    OperationResult<void> restart_users(bool only_outdated) {
        const auto& view = call_.member().cluster().view();
        bool has_users = false;
        auto& release = out_.release;
        const auto is_written = [&](const job::SecretMount& mount) {
            return release.secrets.contains(mount.source);
        };
        for (const auto& name : view.jobs_of(release.project)) {
            const job::Spec* spec = view.spec(name);
            if (spec == nullptr || job::is_batch(*spec) ||
                std::ranges::none_of(spec->container.secrets, is_written) ||
                placement::is_one_off_task(view, placement::record_release(view, *spec)))
                continue;
            has_users = true;
            if (only_outdated && has_all_secrets(*spec)) continue;
            if (auto good = add_restart(name); !good) return good;
            release.jobs.back().release.emplace(release.info).changes_secrets = true;
        }
        if (has_users || !release.jobs.empty()) return {};
        return reject(Errc::Conflict,
                      "no service of project " + release.project + " mounts the secret",
                      "store it without a release");
    }

    const Call& call_;
    WriteOptions options_;
    jobs::ReleaseRequest out_;
    std::set<std::string> names_;
};

OperationResult<jobs::ReleaseRequest> release_of_call(const CallOf<api::kReleaseProject>& call) {
    const auto project = deployable_project(call);
    if (!project) return reject(project.error());
    const auto options = write_options_of(call.request);
    if (!options) return reject(options.error());
    const auto info = requested_release(call, *options);
    if (!info) return reject(info.error());
    if (options->if_absent || info->id != options->submission) {
        return reject(Errc::Malformed,
                      "a release takes neither if_absent nor release; its ID is the submission");
    }
    const auto body = read_release_body(call);
    if (!body) return reject(body.error());
    return ReleaseReader{
        call, *options, {.project = *project, .info = *info, .acks = options->acks}}
        .read(*body);
}

// Each job is answered as if it had been written alone.
api::WrittenRelease describe_release(const ClusterView& cluster, const std::string& project,
                                     const jobs::ReleaseReceipt& receipt) {
    const SubmissionId& id = receipt.written.submission;
    api::WrittenRelease out{
        .written = written_of(receipt.written), .name = project, .room = receipt.room};
    const auto* record = cluster.view().project_release(placement::release_name(project, id));
    if (record == nullptr) return out;
    out.secrets = record->secrets;
    for (const auto& member : record->members) {
        if (member.gen == 0) continue;
        const auto written = receipt.of_job(cluster, member.job);
        const auto unkept = receipt.unkept.find(member.job);
        out.jobs.push_back(
            unkept == receipt.unkept.end()
                ? api::JobWrite{.written = written_of(written), .name = member.job}
                : describe_submission(cluster, member.job, written, id, unkept->second));
    }
    return out;
}

}  // namespace

OperationResult<std::string> deployable_project(const Call& call) {
    const auto project = call.name.substr(0, call.name.find_last_not_of('/') + 1);
    const auto allowed =
        access::check_job_name(call.caller.grant, call.member().cluster().view(), project + "/");
    if (!allowed) return reject(allowed.error());
    if (!job::is_name(project) || project.find('/') != std::string::npos) {
        return reject(Errc::Malformed, "name: expected the name of a project, such as shop");
    }
    return project;
}

void post_release(const CallOf<api::kReleaseProject>& call) {
    auto request = release_of_call(call);
    if (!request) return call.respond(error(request.error()));
    const auto done =
        [reply = call.reply, cluster = call.member().cluster(),
         project = request->release.project](const OperationResult<jobs::ReleaseReceipt>& receipt) {
            if (!receipt) return reply.respond(error(receipt.error()));
            reply(describe_release(cluster, project, *receipt));
        };
    jobs::release_project(call.member(), std::move(*request), done);
}

}  // namespace shoal::host
