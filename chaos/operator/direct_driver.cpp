#include "chaos/operator/direct_driver.h"

#include "chaos/nemesis.h"
#include "chaos/operator/job_specs.h"
#include "node/agent/node_settings.h"
#include "node/agent/release_records.h"
#include "node/base/ascii.h"
#include "placement/rules/defaults/only_copies.h"
#include "placement/rules/rollback.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

using placement::NodeMode;
using placement::ReleaseResult;

constexpr std::uint64_t kOperatorRequests = std::uint64_t{1} << 43U;  // above all other requests
constexpr std::uint32_t kDrainMs = 30'000;

bool has_returned() {
    return true;
}

}  // namespace

DirectDriver::DirectDriver(const Parts& parts)
    : cluster_(parts.cluster),
      contents_(parts.contents),
      hosts_(parts.hosts),
      world_(parts.world),
      declared_(parts.declared) {
    for (const Service& service : world_.sequence().services) {
        file_[service.name] = {image_of(service, 0), service.cpus};
    }
}

Completion DirectDriver::run(const Action& action) {
    switch (action.verb) {
        case Verb::Up:
            return up(action);
        case Verb::Rollback:
            return roll_back(action);
        case Verb::Down:
            return down(action);
        case Verb::Cordon:
            return set_mode(action, NodeMode::Cordoned);
        case Verb::Drain:
            return set_mode(action, NodeMode::Drained);
        case Verb::Uncordon:
            return set_mode(action, NodeMode::Open);
        case Verb::Move:
            return move(action);
        case Verb::Restore:
            return restore(action);
        case Verb::Leave:
            return leave(action);
        case Verb::Forget:
            return forget(action);
        default:
            return change_scale(action);
    }
}

// A bad image is not saved in the file, because the operator would revert it.
std::map<std::string, Setting> DirectDriver::edit_file(const Action& action) {
    const auto edit = parse_edit(action.argument);
    std::map<std::string, Setting> out;
    for (const Service& service : world_.sequence().services) {
        if (service.project() != action.subject) continue;
        const auto is_edited = [&](Edit::Kind kind) {
            return edit && edit->kind == kind && edit->service == service.short_name() &&
                   !service.is_batch();
        };
        Version& version = file_.at(service.name);
        if (is_edited(Edit::Kind::NewImage)) version.image = image_of(service, requests_ + 1);
        if (is_edited(Edit::Kind::Cpus)) version.cpus = edit->cpus;
        out[service.name] = {
            {is_edited(Edit::Kind::BadImage) ? kBadImage : version.image, version.cpus},
            service.is_batch() ? service.tasks : service.replicas};
    }
    return out;
}

Completion DirectDriver::up(const Action& action) {
    const auto settings = edit_file(action);
    declared_.release(settings, action.via, true);
    const auto wall = cluster_.wall(world_.machine(action.via));
    agent::ClientRelease release{.project = action.subject, .rolls_back_by_default = true};
    for (const auto& [name, setting] : settings) {
        const Service& service = *world_.sequence().find(name);
        auto specs = specs_of(service, setting, static_cast<std::uint64_t>(wall.ms));
        const bool is_kept = is_deployed(view(action.via), specs);
        for (job::Spec& spec : specs) {
            if (is_kept) {
                release.kept.push_back(spec.name);
                continue;
            }
            auto& member = release.jobs.emplace_back(agent::ClientJob{.spec = std::move(spec)});
            if (!job::is_hook(member.spec)) member.release.emplace();
        }
    }
    if (release.jobs.empty()) return has_returned;
    auto completion = send_release(action.via, std::move(release));
    last_ups_[action.subject] =
        placement::release_name(action.subject, {kOperatorRequests, requests_});
    // `up` does not wait for tasks.
    return world_.sequence().find(settings.begin()->first)->is_batch() ? has_returned : completion;
}

Completion DirectDriver::roll_back(const Action& action) {
    const agent::Agent& asked = *world_.machine(action.via).agent;
    std::vector<placement::JobHistory> histories;
    for (const auto& name : agent::released_jobs(view(action.via), action.subject)) {
        histories.push_back(agent::read_history(asked.store(), view(action.via), name));
    }
    if (histories.empty()) return {};
    const auto plan = placement::plan_rollback(view(action.via), histories, std::nullopt);
    if (!plan) return {};
    agent::ClientRelease release{.project = action.subject, .info = {.restores = plan->to.number}};
    // The command prints its plan, so the plan is what the operator has asked for.
    std::map<std::string, Setting> settings;
    for (const placement::RollbackStep& step : plan->steps) {
        using placement::RollbackAction;
        if (step.action == RollbackAction::Keep) continue;
        if (!is_hook(step.job)) settings[step.job] = setting_of(step.spec);
        if (step.action == RollbackAction::Restore) {
            release.jobs.push_back(
                {.spec = step.spec,
                 .release = job::ReleaseInfo{.restores = step.spec.release.restores}});
            continue;
        }
        (step.action == RollbackAction::Stop ? release.stops : release.removals)
            .push_back(step.job);
        if (!is_hook(step.job)) settings[step.job].replicas = 0;
    }
    if (settings.empty()) return {};
    declared_.release(settings, action.via, false);
    last_ups_.erase(action.subject);
    return send_release(action.via, std::move(release));
}

Completion DirectDriver::send_release(Host via, agent::ClientRelease release) {
    release.request = next_request();
    release.info.id = {kOperatorRequests, requests_};
    release.wall = cluster_.wall(world_.machine(via));
    for (agent::ClientJob& member : release.jobs) {
        if (member.release) member.release->id = release.info.id;
    }
    cluster_.feed(via, release);
    await_writes(release.project);
    return [this, via, name = placement::release_name(release.project, release.info.id)] {
        return !world_.machine(via).runs() ||
               view(via).notes.joined(name).outcome.result != ReleaseResult::None;
    };
}

Completion DirectDriver::down(const Action& action) {
    auto names = view(action.via).jobs_of(action.subject);
    std::erase_if(names, [&](const auto& name) { return view(action.via).spec(name) == nullptr; });
    if (names.empty()) return {};
    declared_.remove(action.subject, action.via);
    last_ups_.erase(action.subject);
    for (const auto& name : names) {
        write(action.via, job::key_of(name), std::nullopt);
    }
    await_writes(action.subject);
    return [this, names] {
        return std::ranges::all_of(names,
                                   [&](const auto& name) { return world_.replicas(name).empty(); });
    };
}

// It carries out `scale`, `stop` and `start`.
Completion DirectDriver::change_scale(const Action& action) {
    const Machine& asked = world_.machine(action.via);
    std::map<std::string, std::uint32_t> counts;
    std::string project;
    for (const Service& service : world_.sequence().services) {
        if (service.name != action.subject && service.project() != action.subject) continue;
        const job::Spec* known = view(action.via).spec(service.name);
        if (known == nullptr || service.is_batch()) continue;
        const auto count = parse_number<std::uint32_t>(action.argument).value_or(0);
        if (!service.volume.empty() && count > 1) continue;
        auto spec = scaled(*known, action.verb, count);
        if (action.verb == Verb::Start && known->replicas != 0) continue;
        spec.release = agent::release_of(asked.agent->store(), spec);
        project = service.project();
        declared_.scale(service.name, counts[service.name] = spec.replicas, action.via);
        const auto request = next_request();
        cluster_.feed(action.via, agent::ClientJob{.request = request,
                                                   .spec = std::move(spec),
                                                   .submission = {kOperatorRequests, requests_},
                                                   .wall = cluster_.wall(asked)});
    }
    if (counts.empty()) return {};
    last_ups_.erase(project);
    await_writes(project);
    return [this, counts] {
        return std::ranges::all_of(counts, [&](const auto& count) {
            return world_.replicas(count.first).size() == count.second;
        });
    };
}

Completion DirectDriver::set_mode(const Action& action, NodeMode mode) {
    const auto& nodes = world_.sequence().nodes;
    if (action.with_volumes && std::ranges::any_of(nodes, &Node::is_older)) return {};
    const bool moves_all = mode == NodeMode::Drained &&
                           (action.with_volumes || declared_.moves_all_volumes(action.node));
    const placement::ModeSetting setting{.value = mode, .moves_all_volumes = moves_all};
    declared_.set_mode(action.node, mode, action.via, moves_all);
    write(action.via, agent::mode_key(world_.machine(action.node).id),
          Blob{placement::encode_settings({.mode = setting})});
    await_writes("node " + world_.name(action.node));
    return [this, mode, moves_all, host = action.node] {
        const auto stays = [&](const auto& item) {
            const Service& service = declared_.job(item.first.slot.job).file;
            return !service.volume.empty() && service.standby == Standby::None && !moves_all;
        };
        return mode != NodeMode::Drained ||
               std::ranges::all_of(world_.machine(host).containers, stays);
    };
}

Completion DirectDriver::move(const Action& action) {
    const auto volume = volume_of(*world_.sequence().find(action.subject));
    const auto holder = world_.holder(volume);
    const agent::CopyRequest request{
        .action = placement::CopyAction::Move,
        .volumes = {volume},
        .node = action.other ? world_.machine(*action.other).id : NodeId{}};
    if (!holder || !is_accepted(*holder, request)) return {};
    return [this, volume] { return world_.active_move(volume) == nullptr; };
}

// The backup has the first half of the writes.
Completion DirectDriver::restore(const Action& action) {
    const auto volume = volume_of(*world_.sequence().find(action.subject));
    const auto holder = world_.holder(volume);
    if (!holder || !world_.files(*holder).volumes.contains(volume)) return {};
    Writes writes = world_.files(*holder).volumes.at(volume);
    writes.resize((writes.size() + 1) / 2);
    const Host host = world_.linked_for(action.via, *holder) ? *holder : action.via;
    const placement::CopyId copy = kOperatorRequests + ++requests_;
    contents_.files(host).copies[copy] = {.directories = {{volume, writes}}, .complete = true};
    agent::CopyRequest request{.action = placement::CopyAction::Register,
                               .volumes = {volume},
                               .copy = copy,
                               .force = true};
    if (!is_accepted(host, request)) {
        contents_.files(host).copies.erase(copy);
        return {};
    }
    request.action = placement::CopyAction::Use;
    if (is_accepted(host, request))
        return [this, host, copy] { return !world_.files(host).copies.contains(copy); };
    hosts_.request(host, {.action = placement::CopyAction::Remove, .copy = copy});
    return {};
}

Completion DirectDriver::leave(const Action& action) {
    const Host host = action.node;
    if (!world_.machine(host).runs() || world_.departure(host) || world_.members().size() == 1 ||
        !placement::stranded_by_leaving(view(host), true).empty())
        return {};
    world_.begin_departure(Verb::Leave, host);
    cluster_.machine(host).leaving = true;
    cluster_.feed(host,
                  agent::Leave{.deadline = 30s, .drain_ms = kDrainMs, .awaits_volumes = true});
    return [this, host] { return !world_.departure(host); };
}

Completion DirectDriver::forget(const Action& action) {
    Machine& gone = cluster_.machine(action.node);
    const auto member = world_.machine(action.via).agent->membership().find(gone.id);
    if (gone.power != Power::HostDown || !member || present(member->standing) ||
        !placement::only_copies(view(action.via), gone.id).empty())
        return {};
    gone.lost = true;
    declared_.set_mode(action.node, NodeMode::Cordoned, action.via);
    dig_grave(cluster_, action.via, *member, ++requests_);
    cluster_.run_for(100ms);
    return has_returned;
}

void DirectDriver::turn_rebalance_on() {
    write(0, std::string{placement::kRebalanceKey},
          Blob{placement::encode_rebalance_setting({.is_automatic = true})});
    await_writes({});
}

std::vector<std::string> DirectDriver::repeatable_projects() const {
    std::vector<std::string> out;
    const auto sides = world_.sides();
    for (const auto& [project, name] : last_ups_) {
        if (!sides.empty() &&
            view(sides[0][0]).notes.joined(name).outcome.result == ReleaseResult::Succeeded)
            out.push_back(project);
    }
    return out;
}

void DirectDriver::write(Host via, std::string key, std::optional<Blob> body) {
    const auto request = next_request();
    cluster_.feed(via, agent::ClientWrite{.request = request,
                                          .key = std::move(key),
                                          .body = std::move(body),
                                          .submission = {kOperatorRequests, requests_},
                                          .wall = cluster_.wall(world_.machine(via))});
}

void DirectDriver::await_writes(const std::string& subject) {
    if (!cluster_.run_until([&] { return unanswered_.empty(); }, 5s, 1ms))
        declared_.dispute(subject);
    unanswered_.clear();
}

bool DirectDriver::is_accepted(Host host, agent::CopyRequest request) {
    if (!world_.machine(host).runs()) return false;
    hosts_.request(host, std::move(request));
    const auto number = hosts_.last_request();
    return cluster_.run_until([&] { return copy_answers_.contains(number); }, 5s, 1ms) &&
           copy_answers_.at(number);
}

std::uint64_t DirectDriver::next_request() {
    return *unanswered_.insert(kOperatorRequests + ++requests_).first;
}

const placement::View& DirectDriver::view(Host host) const {
    return world_.machine(host).agent->placement().view();
}

void DirectDriver::stepped(Instant /*now*/, const Machine& /*m*/, const agent::Input& /*input*/,
                           const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* done = std::get_if<agent::WriteDone>(&effect);
        if (done != nullptr && done->outcome == store::WriteOutcome::Done)
            unanswered_.erase(done->request);
        if (const auto* response = std::get_if<agent::CopyResponse>(&effect))
            copy_answers_[response->request] = response->status == placement::CopyStatus::Accepted;
    }
}

}  // namespace shoal::chaos::ops
