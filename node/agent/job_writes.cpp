#include "node/agent/job_writes.h"

#include "node/agent/file_keeper.h"
#include "node/agent/release_records.h"
#include "node/agent/secret_content.h"
#include "node/base/hash.h"
#include "node/job/sealed.h"
#include "placement/controllers/removal.h"
#include "placement/rules/accept.h"
#include "placement/rules/defaults/default_rollback.h"
#include "placement/rules/member_marks.h"
#include "placement/rules/older_nodes.h"
#include "placement/rules/released_secret.h"
#include "placement/rules/run_rules.h"

#include <algorithm>
#include <utility>

namespace shoal::agent {
namespace {

// Tells the submissions of coordinators from all others.
constexpr std::uint64_t kJobsWritten = 0x6a6f6273;

std::uint64_t next_generation(const store::Store& store, const std::string& name, WallTime wall) {
    const store::Version* known = store.find(job::key_of(name));
    return known == nullptr ? store.first_generation(wall) : known->gen + 1;
}

// The job that a write replaces. Of one with marks, only the view knows which version counts.
std::optional<job::Spec> replaced_job(const WriteContext& context, const std::string& name) {
    const auto& view = context.placement.view();
    const store::Version* known = context.store.find(job::key_of(name));
    if (known == nullptr || known->tombstone) return std::nullopt;
    auto opened = job::open(known->body.view(), view.own_level());
    if (!opened) return std::nullopt;
    if (!opened->spec.marks) return std::move(opened->spec);
    const job::Spec* wish = view.wish(name);
    return wish == nullptr ? std::nullopt : std::optional{*wish};
}

struct AcceptedJob {
    job::Spec spec{};
    std::optional<store::Write> record{};
};

// The accepting node completes the job (placement/rules/accept.h) before it writes it.
Result<AcceptedJob> accept_request(const WriteContext& context, const ClientJob& request) {
    if (const auto valid = job::validate(request.spec); !valid) return fail(valid.error());
    const auto& view = context.placement.view();
    auto previous = replaced_job(context, request.spec.name);
    if (previous && (request.release || request.spec.release.number != 0)) {
        previous->release = release_of(context.store, *previous);
    }
    const job::Spec* before = previous ? &*previous : nullptr;
    const auto generation = next_generation(context.store, request.spec.name, request.wall);
    AcceptedJob out{placement::accept_job(view, request.spec, before, generation)};
    placement::accept_trigger(out.spec, before, generation, request.wall);
    out.record = assign_release(context.store, view, request, before, out.spec);
    if (const auto valid = job::validate(out.spec.release); !valid) return fail(valid.error());
    return out;
}

// A write that abandons the trial of a secret must replace the containers that have the tried
// value.
void restart_if_trying_secret(const placement::View& view, job::Spec& spec) {
    if (placement::tries_secret(view, spec.name))
        job::request_restart(spec, *view.stored(spec.name));
}

Result<Blob> stored_body(const placement::View& view, const job::Spec& spec) {
    if (const auto valid = job::validate_marks(spec); !valid) return fail(valid.error());
    auto stored = placement::stored_form(view, spec);
    if (!stored) return fail(Errc::TooLarge, "more than 64 KiB in one job, counting its encoding");
    return Blob{job::encode(*stored)};
}

class ReleaseBatch {
public:
    ReleaseBatch(const WriteContext& context, const ClientRelease& request)
        : context_(context),
          request_(request),
          view_(context.placement.view()),
          name_(placement::release_name(request.project, request.info.id)),
          record_{.info = request.info, .deadline_ms = request.deadline_ms} {
        record_.info.number = next_release_number(context.store, view_, request.project);
        record_.info.at = request.wall;
        record_.info.node = view_.self;
        // The first release has nothing to return to, and its logs explain its failure.
        if (record_.info.number == 1) return;
        record_.rollback = request.rollback;
        if (request.rolls_back_by_default && placement::knows_default_rollback(view_, context.now))
            apply_defaults();
    }

    Result<store::WriteBatch> build() {
        if (context_.store.map().made_by(request_.info.id, name_) == nullptr) {
            const auto added =
                make_draft().and_then([&](const auto& draft) { return add_members(draft); });
            if (!added) return fail(added.error());
            for (const auto& [name, secret] : request_.secrets) {
                add_secret(name, secret);
            }
            if (record_.rollback) begin_secret_trial();
        }
        add(name_, Blob{placement::encode_project_release(record_)});
        // The history may be left out if the cluster state is full, so it comes last.
        batch_.writes.insert(batch_.writes.end(), history_.begin(), history_.end());
        return std::move(batch_);
    }

private:
    void apply_defaults() {
        placement::ProposedRelease proposed{.kept = request_.kept};
        for (const ClientJob& member : request_.jobs) {
            proposed.jobs.push_back(&member.spec);
        }
        record_.rollback = record_.by_default =
            placement::project_rolls_back_by_default(view_, proposed);
        if (record_.deadline_ms == 0)
            record_.deadline_ms = placement::default_deadline_ms(proposed);
    }

    void add(std::string key, Blob body) {
        batch_.writes.push_back({request_.request, std::move(key), std::move(body),
                                 request_.info.id, request_.wall, request_.acks});
    }

    Result<job::Spec> accept_member(ClientJob member) {
        member.request = request_.request;
        member.wall = request_.wall;
        member.acks = request_.acks;
        if (member.release) member.release->number = record_.info.number;
        for (const job::FilePiece& piece : member.pieces) {
            if (!pieces_.insert(piece.key).second) continue;
            batch_.writes.push_back(write_of_piece(context_.store, member, piece));
        }
        if (!record_.rollback) restart_if_trying_secret(view_, member.spec);
        auto accepted = accept_request(context_, member);
        if (!accepted) return fail(accepted.error());
        if (accepted->spec.before) accepted->spec.before->by_default = false;  // The marks decide.
        if (accepted->record) history_.push_back(std::move(*accepted->record));
        return std::move(accepted->spec);
    }

    Result<placement::ReleaseDraft> make_draft() {
        placement::ReleaseDraft out{
            request_.project,  record_.info,   record_.rollback, {},
            request_.removals, request_.stops, request_.kept,    record_.by_default};
        const auto is_gone = [&](const std::string& name) { return view_.spec(name) == nullptr; };
        std::erase_if(out.removals, is_gone);
        std::erase_if(out.stops, is_gone);
        std::erase_if(out.awaited, [&](const std::string& name) {
            const job::Spec* marked = view_.marked(name);
            return marked == nullptr ||
                   view_.outcome_for(*marked).result == placement::ReleaseResult::Succeeded;
        });
        for (const ClientJob& member : request_.jobs) {
            auto spec = accept_member(member);
            if (!spec)
                return fail(spec.error().code, member.spec.name + ": " + spec.error().detail);
            out.jobs.push_back(std::move(*spec));
        }
        return out;
    }

    Result<void> add_members(const placement::ReleaseDraft& draft) {
        auto& listed = record_.members;
        for (const job::Spec& spec :
             mark_members(view_, context_.placement.ledger().gateway(), draft)) {
            auto body = stored_body(view_, spec);
            if (!body) return fail(body.error().code, spec.name + ": " + body.error().detail);
            add(job::key_of(spec.name), std::move(*body));
            listed.push_back(
                {spec.name, next_generation(context_.store, spec.name, request_.wall)});
            if (auto record = record_removal(context_.store, view_, spec))
                history_.push_back(std::move(*record));
        }
        for (const auto& name : draft.awaited) {
            if (std::ranges::count(listed, name, &placement::ReleaseMember::job) == 0)
                listed.push_back({name});
        }
        return {};
    }

    [[nodiscard]] bool restarts_for_secrets() const {
        return request_.info.restores == 0 &&
               std::ranges::any_of(request_.jobs, [](const ClientJob& one) {
                   return one.release && one.release->changes_secrets;
               });
    }

    [[nodiscard]] bool is_on_trial(const placement::SecretRecord& secret) const {
        return secret.release.starts_with(placement::release_prefix(request_.project)) &&
               placement::secret_trial(view_, secret.release) == placement::SecretTrial::Open;
    }

    // A release that rolls back takes over the jobs of an open trial, and so its secrets too.
    void begin_secret_trial() {
        record_.info.changes_secrets = restarts_for_secrets() && !record_.secrets.empty();
        for (const auto& [name, scope] : view_.secrets.all()) {
            auto known = find_secret(context_.store, name);
            if (!known || !is_on_trial(*known)) continue;
            record_.info.changes_secrets = true;
            if (std::ranges::count(record_.secrets, name) != 0) continue;
            known->release = name_;
            add(secret_key(name), Blob{placement::encode_secret(*known)});
            record_.secrets.push_back(name);
        }
    }

    void add_secret(const std::string& name, placement::SecretRecord secret) {
        if (const auto known = find_secret(context_.store, name)) {
            auto earlier = placement::secret_in_use(view_, name, *known);
            if (is_on_trial(*known) ||
                (record_.rollback && placement::may_roll_back(view_, known->release))) {
                earlier = placement::earlier_secret(*known).value_or(earlier);
            }
            const bool is_unchanged = known->value == secret.value && earlier.value == secret.value;
            // The secret records the first release that restarts jobs for its value.
            if (is_unchanged && !(known->release.empty() && restarts_for_secrets())) return;
            // A change of secrets alone belongs to the current release. Its rollback is final.
            const bool is_alone =
                request_.jobs.empty() && request_.removals.empty() && request_.stops.empty();
            if (!is_alone || request_.info.restores == 0) {
                secret.release = name_;
                secret.number = record_.info.number - (is_alone ? 1 : 0);
                secret.earlier = Blob{placement::encode_secret(earlier)};
            }
        }
        add(secret_key(name), Blob{placement::encode_secret(secret)});
        record_.secrets.push_back(name);
    }

    const WriteContext& context_;
    const ClientRelease& request_;
    const placement::View& view_;
    std::string name_;
    placement::ProjectRelease record_;
    store::WriteBatch batch_;
    std::vector<store::Write> history_;
    std::set<std::string> pieces_;
};

}  // namespace

Result<JobWrites> writes_of(const WriteContext& context, const ClientJob& request) {
    const auto& view = context.placement.view();
    const bool keeps_marks = !request.release && request.spec.template_gen != 0;
    ClientJob submitted = request;
    if (!keeps_marks) restart_if_trying_secret(view, submitted.spec);
    auto accepted = accept_request(context, submitted);
    if (!accepted) return fail(accepted.error());
    job::Spec& spec = accepted->spec;
    if (keeps_marks) {
        spec = placement::keep_marks(view, std::move(spec));
    } else {
        spec.marks.reset();
    }
    // A change such as `scale` keeps the template's generation, and leaves its release as it is.
    if (spec.before &&
        spec.template_gen == next_generation(context.store, spec.name, request.wall)) {
        spec.before->by_default = !spec.marks &&
                                  placement::knows_default_rollback(view, context.now) &&
                                  placement::job_rolls_back_by_default(spec);
    }
    auto body = stored_body(view, spec);
    if (!body) return fail(body.error());
    return JobWrites{
        std::move(accepted->record),
        {request.request, job::key_of(spec.name), std::move(*body), request.submission,
         request.wall, request.acks, request.only_if_absent && !view.is_retired(spec.name)}};
}

Result<store::WriteBatch> writes_of(const WriteContext& context, const ClientRelease& request) {
    return ReleaseBatch{context, request}.build();
}

store::WriteBatch writes_of(const WriteContext& context, const placement::WriteJob& wish,
                            WallTime wall) {
    store::WriteBatch out;
    const auto add = [&](const std::string& key, const std::optional<Blob>& body) {
        const store::Version* known = context.store.find(key);
        if (known == nullptr || known->tombstone) return;
        out.writes.push_back(
            {.key = key,
             .body = body,
             .submission = {siphash({known->gen, kJobsWritten}, to_bytes(key)), known->gen},
             .wall = wall,
             .makes_room = !body});
    };
    const std::string job_key = job::key_of(wish.job);
    const store::Version* stored = context.store.find(job_key);
    if (stored == nullptr || stored->gen != wish.after) return out;
    if (wish.spec) {
        add(job_key, Blob{job::encode(*wish.spec)});
        return out;
    }
    add(job_key, std::nullopt);
    for (const auto& name : placement::expired_route_secrets(context.placement.view(), wish.job)) {
        add(secret_key(name), std::nullopt);
    }
    return out;
}

}  // namespace shoal::agent
