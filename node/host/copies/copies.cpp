#include "node/host/copies/copies.h"

#include "node/host/copies/tasks.h"
#include "node/platform/http/upgrade.h"
#include "node/platform/sys/secret.h"

#include <algorithm>
#include <map>

namespace shoal::host::copies {

struct Copies::Parts {
    explicit Parts(Dependencies given) : dependencies(std::move(given)) {
        dependencies.volume_root = absolute_root(dependencies.volume_root);
    }

    Dependencies dependencies;
    Senders senders{dependencies};
    Tasks tasks{dependencies, senders};
    std::uint64_t last_request = 0;
    std::map<std::uint64_t, Responded> waiting;
    std::shared_ptr<Parts*> alive = std::make_shared<Parts*>(this);
};

Copies::Copies(Dependencies dependencies)
    : parts_(std::make_unique<Parts>(std::move(dependencies))) {}

Copies::~Copies() = default;

void Copies::request(placement::CopyRequest request, Responded done) {
    request.request = ++parts_->last_request;
    parts_->waiting[request.request] = std::move(done);
    parts_->dependencies.feed(std::move(request));
}

void Copies::respond(const placement::CopyResponse& response) {
    if (const auto waiting = parts_->waiting.extract(response.request)) {
        waiting.mapped()(response);
    } else if (!response.message.empty()) {
        parts_->dependencies.log_event(response.message);
    }
}

const Dependencies& Copies::dependencies() const {
    return parts_->dependencies;
}

std::string Copies::root() const {
    return copies_path(parts_->dependencies.volume_root);
}

std::string Copies::path_of(CopyId copy) const {
    return copy_path(parts_->dependencies.volume_root, copy);
}

std::string Copies::path_of(CopyId copy, const placement::VolumeId& volume) const {
    return copy_path(parts_->dependencies.volume_root, copy, volume);
}

void Copies::copy_locally(const Volumes& volumes, const std::string& directory,
                          std::uint32_t max_pause_ms, Finished done) {
    if (parts_->tasks.is_busy(directory)) {
        return done(fail(Errc::Conflict, "another round is writing to " + directory));
    }
    const auto start = [this, volumes, directory,
                        max_pause_ms](const std::shared_ptr<Worker>& worker) {
        const auto& view = parts_->dependencies.cluster().view();
        const auto absent = std::find_if(volumes.begin(), volumes.end(), [&](const auto& id) {
            return view.holder(id) != view.self || view.locked_volumes.contains(id);
        });
        if (absent != volumes.end()) {
            return worker->end("volume " + to_string(*absent) + " is being moved or replaced");
        }
        auto sockets = make_socket_pair();
        if (!sockets) return worker->end(sockets.error().detail);
        worker->start(copier::ReceiveOptions{directory, names_of(volumes)}, sockets->first.get());
        parts_->senders.add({.plan = {.volumes = volumes, .max_pause_ms = max_pause_ms},
                             .stream = std::move(sockets->second),
                             .local_copy = directory});
    };
    parts_->tasks.run(directory, start, [done = std::move(done)](const copier::Event& result) {
        if (!result.error.empty()) return done(fail(Errc::Io, result.error));
        done(RoundResult{result.pause_ms, result.size});
    });
}

CopyId Copies::new_id() {
    return std::max<CopyId>(random_u64(), 1);
}

void Copies::adopt(CopyId copy, Volumes volumes, Responded done) {
    const placement::CopyRequest registration{
        .action = placement::CopyAction::Register, .volumes = std::move(volumes), .copy = copy};
    const auto directory = path_of(copy);
    parts_->tasks.run(
        directory,
        [directory](const auto& worker) { worker->start(copier::AdoptOptions{directory}); },
        [this, registration, done = std::move(done)](const copier::Event& result) {
            if (result.error.empty()) return request(registration, done);
            done({.status = placement::CopyStatus::Unavailable, .message = result.error});
        });
}

Result<Copies::Connect> Copies::serve(const NodeId& peer, const placement::CopyTask& fetch) {
    const auto make_plan = [this, peer, fetch] {
        return placement::plan_round(parts_->dependencies.cluster().view(), peer, fetch.history,
                                     fetch.round);
    };
    if (const auto plan = make_plan(); !plan) return fail(plan.error());
    // The sender checks again, but only this response can give the reason to the other node.
    const auto& cluster = parts_->dependencies.cluster();
    const auto obstacle =
        placement::round_obstacle(cluster.view(), cluster.volumes(), fetch.history);
    if (!obstacle.empty()) return fail(Errc::Conflict, obstacle);
    return [this, weak = std::weak_ptr{parts_->alive}, make_plan, peer,
            fetch](const std::shared_ptr<Pipe>& pipe) {
        if (weak.expired()) return pipe->close();
        auto plan = make_plan();  // The loop has turned since the first one.
        auto sockets = make_socket_pair();
        if (!plan || !sockets) return pipe->close();
        http::join(pipe, as_pipe(parts_->dependencies.loop, std::move(sockets->first)));
        parts_->senders.add({.plan = std::move(*plan),
                             .stream = std::move(sockets->second),
                             .peer = peer,
                             .fetch = fetch});
    };
}

void Copies::begin() {
    parts_->tasks.register_found();
    parts_->senders.prune();
}

void Copies::carry_out(const placement::CopyTask& task) {
    parts_->tasks.carry_out(task);
}

void Copies::fact_changed(const std::string& key) {
    if (placement::is_copy_fact(key)) parts_->senders.records_changed();
}

void Copies::release(const placement::VolumeId& volume) {
    parts_->senders.release(volume, [this](const Result<void>& removed) {
        if (!removed) parts_->dependencies.log_event(removed.error().detail);
    });
}

}  // namespace shoal::host::copies
