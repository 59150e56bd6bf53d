#include "node/host/features/jobs/job_routes.h"

#include "node/api/image_name.h"
#include "node/api/job_json.h"
#include "node/api/quantities.h"
#include "node/api/stopped.h"
#include "node/host/features/images/pulls.h"
#include "node/host/features/jobs/ending_view.h"
#include "node/host/features/jobs/meant_job.h"
#include "node/host/features/jobs/newer_job.h"
#include "node/host/features/jobs/views.h"
#include "node/host/images/records.h"
#include "node/host/images/unkept.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/port_range.h"
#include "placement/implied.h"
#include "placement/level.h"
#include "placement/older_nodes.h"
#include "placement/publishing.h"
#include "placement/waiting.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

const job::Spec* known_job(const Call& call) {
    return call.member().cluster().view().spec(call.name);
}

http::Response no_job(const Call& call, Guess guess) {
    const auto meant = meant_job(call.member().cluster(), call.name, guess);
    return not_found(
        "there is no job '" + call.name + "'" + (meant ? "; did you mean '" + *meant + "'?" : ""),
        "shoal job ls lists them");
}

agent::ClientJob change_of(const Call& call, const Wishes& wishes) {
    return {.submission = wishes.submission,
            .wall = call.clock().wall(),
            .acks = wishes.acks,
            .only_if_absent = wishes.if_absent};
}

// Who may use this node's socket is as good as root here: what the job reaches beyond its
// containers it may reach on this node, unless agents take such jobs from everybody.
void permit(Member& member, const job::Spec& spec) {
    const auto reach = job::reach_of(spec.container.process);
    const auto& nodes = member.cluster().view().facts;
    const bool is_allowed = std::any_of(nodes.begin(), nodes.end(),
                                        [](const auto& node) { return node.second.privileged; });
    const auto key = std::string{agent::kPermitPrefix} + spec.name;
    if (!reach.empty() && !is_allowed) {
        member.publish({{{key, Blob{placement::encode_permit({reach})}}}});
        return;
    }
    const auto& permits = member.cluster().view().permits;
    if (reach.empty() && permits.find(spec.name, member.cluster().self()) != nullptr) {
        member.publish({{{key, std::nullopt}}});  // It needs none any more.
    }
}

// The job fits with its files, but its sealed form does not.
void make_room_for_seal(agent::ClientJob& job, const Signer& signer) {
    for (job::File& file : job.spec.container.files) {
        const auto pieces = job::store_file(file, signer);
        job.pieces.insert(job.pieces.end(), pieces.begin(), pieces.end());
    }
}

// While the image is known: the node that runs a replica chooses ports of its host for it before it
// has the image, and who submits the job can still be told what it would lose.
void submit_pinned(Member& member, agent::ClientJob job, bool trusted, const Respond& respond) {
    auto& spec = job.spec;
    // From here on the job is compared with the stored one, so it must have the same form.
    job.pieces = job::store_files(spec, member.sight().signer);
    const auto image = images::told_of(member.cluster(), api::digest_in(spec.container.image));
    const auto& view = member.cluster().view();
    const auto* before = view.spec(spec.name);
    if (before != nullptr) job::keep_port_notation(spec, *before);
    if (image) job::imply_ports(spec, image->exposed);
    placement::imply(spec, {.before = before,
                            .folders = images::folders_to_keep(image, before, spec.container),
                            .submission = job.submission});
    placement::share_ports(spec, before, placement::can_share_ports(view, member.sight().now));
    // The digest of its image or an implied volume may have made the job too large.
    if (job.pieces.empty()) job.pieces = job::store_files(spec, member.sight().signer);
    if (!placement::stored_form(view, spec)) make_room_for_seal(job, member.sight().signer);
    if (auto refused = job.pieces.empty() ? std::nullopt : refuse_newer(member.sight(), spec)) {
        return respond(std::move(*refused));
    }
    auto lost = json::array();
    if (image) lost = images::unkept(image->volumes, spec.container);
    const auto done = [&member, respond, lost, trusted, spec,
                       submission = job.submission](const store::WriteDone& written) {
        // Also if few others have it yet.
        const bool stands = written.outcome == store::WriteOutcome::Done ||
                            written.outcome == store::WriteOutcome::NotEnough;
        if (trusted && stands) permit(member, spec);
        respond(
            answer_write(member, submission, written, "name", spec.name, json{{"unkept", lost}}));
    };
    member.submit(std::move(job), done);
}

// Pins the job's image to the digest that its name means now, submits the job, and answers the
// request.
void submit(Member& member, agent::ClientJob job, bool trusted, const Respond& respond) {
    // Older nodes do not know the word, and publish in no other way.
    const auto common = placement::common_level(member.cluster().view(), member.sight().now);
    auto& publish = job.spec.container.publish;
    if (common.level < kOneNetworkLevel && publish == job::Publish::Host) {
        publish = job::Publish::Usual;
    }
    if (common.level < kReservationLevel) job::expand_port_ranges(job.spec);
    if (auto refused = refuse_newer(member.sight(), job.spec)) {
        return respond(std::move(*refused));
    }
    const images::PullWish wish{.image = job.spec.container.image};
    const auto wall = job.wall;
    find_image(
        member, wish, wall,
        [&member, job = std::move(job), trusted, respond](Result<std::string> meant) mutable {
            if (!meant) return respond(error(meant.error()));
            job.spec.container.image = std::move(*meant);
            submit_pinned(member, std::move(job), trusted, respond);
        });
}

// Nothing: the body does not say how many.
std::optional<std::uint32_t> replicas_in(const json& body) {
    const auto said = body.find("replicas");
    if (body.size() != 1 || said == body.end() || !said->is_number_unsigned()) return std::nullopt;
    if (said->get<std::uint64_t>() > job::kReplicasMax) return std::nullopt;
    return said->get<std::uint32_t>();
}

http::Response is_global(const Call& call) {
    return error(Errc::Malformed, "'" + call.name + "' is global: it has one replica on each node");
}

// Writes the job again, as it is but for `change`.
void rewrite(const Call& call, const std::function<void(job::Spec&)>& change) {
    const auto wishes = wishes_of(call.request);
    if (!wishes) return call.respond(error(wishes.error()));
    const auto* known = known_job(call);
    if (known == nullptr) return call.respond(no_job(call, Guess::Near));
    auto job = change_of(call, *wishes);
    job.spec = *known;
    change(job.spec);
    call.member().submit(std::move(job), told_of_write(call, wishes->submission, "name"));
}

}  // namespace

void list_jobs(const Call& call) {
    call.respond(answer(view_jobs(call.member().cluster())));
}

void list_slots(const Call& call) {
    const auto& cluster = call.member().cluster();
    const auto ending = flag_of(call.request, "ending");
    if (!ending) return call.respond(error(ending.error()));
    call.respond(answer(*ending ? view_ending(cluster) : view_slots(cluster)));
}

void explain_job(const Call& call) {
    const auto& cluster = call.member().cluster();
    // A service of a Compose file may be called "explain", too.
    Call whole = call;
    whole.name += "/explain";
    if (known_job(whole) != nullptr) return show_job(whole);
    const auto found = view_explain(cluster, call.clock().now(), call.name);
    call.respond(found ? answer(*found) : no_job(call, Guess::Near));
}

void show_job(const Call& call) {
    const auto found = view_job(call.member().cluster(), call.name);
    call.respond(found ? answer(*found) : no_job(call, Guess::Near));
}

void put_job(const Call& call) {
    const auto wishes = wishes_of(call.request);
    if (!wishes) return call.respond(error(wishes.error()));
    auto spec = api::parse_job(call.body);
    if (!spec) return call.respond(error(spec.error()));
    if (spec->name != call.name) {
        return call.respond(error(Errc::Malformed, "name: the body names '" + spec->name +
                                                       "', the path '" + call.name + "'"));
    }
    const auto ordered = placement::check_order(call.member().cluster().view(), *spec);
    if (!ordered) return call.respond(error(ordered.error()));
    auto job = change_of(call, *wishes);
    job.spec = std::move(*spec);
    const bool trusted = std::holds_alternative<http::UnixPeer>(call.request.peer);
    submit(call.member(), std::move(job), trusted, call.respond);
}

void scale_job(const Call& call) {
    const auto* known = known_job(call);
    if (known != nullptr && known->global) return call.respond(is_global(call));
    const auto replicas = replicas_in(call.body);
    if (known != nullptr && !replicas) {
        return call.respond(error(Errc::Malformed, "expected {\"replicas\": N} with N from 0 to " +
                                                       std::to_string(job::kReplicasMax)));
    }
    rewrite(call, [&](job::Spec& spec) {
        spec.replicas = *replicas;
        spec.container.labels.erase(api::kStoppedLabel);
    });
}

void stop_job(const Call& call) {
    const auto* known = known_job(call);
    if (known != nullptr && known->global) return call.respond(is_global(call));
    rewrite(call, [](job::Spec& spec) {
        if (spec.replicas == 0) return;
        spec.container.labels[api::kStoppedLabel] = std::to_string(spec.replicas);
        spec.replicas = 0;
    });
}

void start_job(const Call& call) {
    rewrite(call, [](job::Spec& spec) {
        auto& labels = spec.container.labels;
        const auto stopped = labels.find(api::kStoppedLabel);
        const auto before = stopped == labels.end()
                                ? std::nullopt
                                : api::parse_number<std::uint32_t>(stopped->second);
        if (spec.replicas == 0) spec.replicas = before.value_or(1);
        labels.erase(api::kStoppedLabel);
    });
}

// As for a changed job, one after another gives way, though nothing in the job changes.
void restart_job(const Call& call) {
    rewrite(call, [](job::Spec& spec) { ++spec.template_gen; });
}

void delete_job(const Call& call) {
    const auto wishes = wishes_of(call.request);
    if (!wishes) return call.respond(error(wishes.error()));
    const auto key = job::key_of(call.name);
    if (known_job(call) == nullptr &&
        !was_written(call.member().cluster(), key, wishes->submission)) {
        return call.respond(no_job(call, Guess::Sure));
    }
    call.member().write({.key = key,
                         .submission = wishes->submission,
                         .wall = call.clock().wall(),
                         .acks = wishes->acks},
                        told_of_write(call, wishes->submission, "name"));
}

}  // namespace shoal::host
