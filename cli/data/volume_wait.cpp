#include "cli/data/volume_wait.h"

#include "cli/data/volume_text.h"
#include "cli/text/text.h"
#include "node/base/cause.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kCopyPollEvery{150};
constexpr milliseconds kFailedTaskPatience{7'000};  // A node tries a failed task again after 5 s.
constexpr milliseconds kIdleReplicaPatience{30'000};

// Why the volume is not in service on that node; empty if it is.
std::string service_obstacle(const Volume& volume, const std::string& node_id) {
    if (volume.node_id != node_id) {
        return "the volume is on " + volume.node +
               " instead; 'shoal events --cluster' lists takeovers";
    }
    const auto where = "the volume is on " + volume.node;
    if (!is_on_present_node(volume)) return where + ", which is " + volume.standing;
    if (volume.state != "current") return where + ", but is not open";
    for (const auto& replica : volume.replicas) {
        if (replica.state == "healthy") continue;
        return fmt::format("{}, but {} is in state {}{}{}", where, replica.slot, replica.state,
                           replica.detail.empty() ? "" : ": ", replica.detail.text);
    }
    return {};
}

// A replica that preempts others starts only when they have stopped, within their grace period.
bool is_in_first_start(const api::VolumeReplica& replica) {
    if (replica.detail.code.cause == Cause::Queued) return true;
    return replica.restarts == 0 && (replica.state == "pulling" || replica.state == "starting");
}

}  // namespace

Outcome<std::vector<Volume>> main_volume_rows(Context& context, const std::string& wanted,
                                              const std::string& node) {
    const auto request =
        request_for(api::kListVolumes, {.wanted = wanted, .query = {.sizes = false}});
    auto rows = received_list<Volume>(node.empty() ? context.client.call(request)
                                                   : context.client.call_at(node, request));
    if (rows) std::erase_if(*rows, std::not_fn(is_main_row));
    return rows;
}

Outcome<std::vector<Volume>> find_volumes(Context& context, const std::string& wanted,
                                          const std::string& name) {
    auto volumes = main_volume_rows(context, wanted);
    if (!volumes) return volumes;
    std::erase_if(*volumes, [&](const Volume& volume) { return !is_volume_named(volume, name); });
    if (volumes->empty()) {
        return failed({Exit::Failed, wanted, "there is no volume '" + name + "'",
                       "shoal volume ls, which also shows the names of host directories; shares "
                       "stay on their servers"});
    }
    return volumes;
}

Outcome<Volume> find_one_volume(Context& context, const std::string& wanted,
                                const std::string& name) {
    auto volumes = find_volumes(context, wanted, name);
    if (!volumes) return failed(volumes.error());
    if (volumes->size() == 1) return std::move(volumes->front());
    return failed({Exit::Usage, wanted, "each replica has its own volume of this name",
                   "choose one of " + join(column(*volumes, &Volume::name), ", ")});
}

Outcome<Answer> call_volume_holder(Context& context, const Volume& volume, Request request) {
    const auto& wanted = request.wanted;
    const auto hint = "shoal volume ls shows its copies, and 'shoal volume use " + volume.name +
                      " --node NODE' makes one current";
    if (has_only_copies(volume)) return failed({Exit::Conflict, wanted, "no node holds it", hint});
    if (!is_on_present_node(volume)) {
        return failed({Exit::Unreachable, wanted,
                       fmt::format("its node {} is {}", volume.node, volume.standing), hint});
    }
    if (!request.body) request.body.emplace(Json::object());
    auto answer = context.client.call_at(volume.node_id, request);
    if (!answer) return failed(answer.error());
    return answer;
}

Outcome<Volume> await_volume(Context& context, const std::string& wanted, const std::string& name,
                             const std::function<Outcome<bool>(const Volume&)>& is_done) {
    auto& left = context.flags.timeout;
    context.world.heed_interrupt();
    for (;;) {
        const auto began = context.world.now();
        auto volumes = main_volume_rows(context, wanted);
        if (!volumes) return failed(volumes.error());
        std::erase_if(*volumes, [&](const Volume& one) { return one.name != name; });
        volumes->resize(1);
        const auto done = is_done(volumes->front());
        if (!done) return failed(done.error());
        if (*done) return std::move(volumes->front());
        if (left && left->count() <= 0) {
            return failed({Exit::TimedOut, wanted,
                           "it has not finished in time, and continues in the background",
                           "shoal volume ls"});
        }
        if (!context.world.pause(kCopyPollEvery)) {
            return failed({Exit::Interrupted, wanted,
                           "stopped waiting; it continues in the background", "shoal volume ls"});
        }
        if (left) *left -= context.world.now() - began;
    }
}

Outcome<void> CopyTaskWatch::check(const Volume& volume, const std::string& node_id) {
    for (const auto* list : {&volume.tasks, &volume.standbys}) {
        for (const auto& copy : *list) {
            const auto error =
                is_on_present_node(copy) ? copy.error : "the node is " + copy.standing;
            if (copy.node_id != node_id || error.empty()) continue;
            failing_since_ = failing_since_.value_or(context_.world.now());
            if (context_.world.now() - *failing_since_ < kFailedTaskPatience) return {};
            return failed({Exit::Failed, wanted_, fmt::format("on {}: {}", copy.node, error),
                           "the change stays pending; see shoal status"});
        }
    }
    failing_since_.reset();
    return {};
}

Outcome<Volume> await_copy_gone(Context& context, const std::string& wanted,
                                const std::string& name, const std::string& copy_id) {
    CopyTaskWatch tasks{context, wanted};
    return await_volume(context, wanted, name, [&](const Volume& volume) -> Outcome<bool> {
        for (const auto& copy : all_copies_of(volume)) {
            if (copy.id != copy_id) continue;
            return tasks.check(volume, copy.node_id).transform([] { return false; });
        }
        return true;
    });
}

Outcome<Volume> await_installed(Context& context, const std::string& wanted,
                                const std::string& name, const std::string& node_id,
                                const std::string& copy_id) {
    if (!copy_id.empty()) {
        if (auto gone = await_copy_gone(context, wanted, name, copy_id); !gone) return gone;
    }
    auto last_progress = context.world.now();
    return await_volume(context, wanted, name, [&](const Volume& volume) -> Outcome<bool> {
        const auto obstacle = service_obstacle(volume, node_id);
        if (is_on_present_node(volume) && std::ranges::any_of(volume.replicas, is_in_first_start)) {
            last_progress = context.world.now();
        }
        if (obstacle.empty()) return true;
        if (context.world.now() - last_progress < kIdleReplicaPatience) return false;
        const bool holds = volume.node_id == node_id;
        return failed({holds ? Exit::Unhealthy : Exit::Failed, wanted, obstacle,
                       "shoal ps, shoal volume ls"});
    });
}

}  // namespace shoal::cli
