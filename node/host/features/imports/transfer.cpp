#include "node/host/features/imports/transfer.h"

#include "node/api/image_name.h"
#include "node/host/copies/worker.h"
#include "node/host/core/member_images.h"
#include "node/host/features/images/naming.h"
#include "node/job/image_repository.h"
#include "node/volumes/copier/copier.h"

#include <fstream>
#include <future>
#include <list>
#include <poll.h>

namespace shoal::host::imports {
namespace {

Result<void> set_policy(const DockerClient& docker, const Container& container) {
    const nlohmann::json policy{{"Name", container.policy},
                                {"MaximumRetryCount", container.retries}};
    return docker.change(container.id, "update", nlohmann::json{{"RestartPolicy", policy}}.dump());
}

// Empty if Docker has neither pulled nor pushed the image under that name.
std::string registry_digest_of(const DockerClient& docker, const std::string& project,
                               const Container& container) {
    const auto details = docker.inspect("images", container.image_id).value_or(DockerDetails{});
    if (details.built_by == project) return {};
    for (const auto& text : details.repo_digests) {
        const auto name = api::parse_image_name(text);
        if (name && name->name == job::image_repository(container.tag)) return name->digest;
    }
    return {};
}

Result<images::ImageRecord> load_export(backup::Worker& worker, const DockerClient& docker,
                                        const Container& container) {
    backup::Scratch::remove_stale(worker);
    const backup::Scratch scratch{worker};
    const auto path = scratch.path + "/image.tar";
    std::ofstream archive{path, std::ios::binary};
    if (auto saved = docker.save_image(container.image_id, archive); !saved)
        return fail(saved.error());
    const auto loaded =
        worker.await<std::vector<HeldImage>>([&](Member& member, const auto& reply) {
            if (member.images().store() == nullptr)
                return reply(fail(Errc::Conflict, "this node cannot hold images"));
            member.images().store()->load(path, {.name = container.tag}, reply);
        });
    if (!loaded && loaded.error().code == Errc::NotFound) {
        return fail(Errc::NotFound, "Docker's export of " + container.tag +
                                        " is incomplete: " + loaded.error().detail);
    }
    return loaded.transform([](const auto& all) { return images::record_of(all.at(0)); });
}

// `shoal pull` can pass on the user's own login, which the agent does not have.
Result<images::ImageRecord> look_up_instead(backup::Worker& worker, const std::string& pinned,
                                            const Error& why) {
    auto found = worker.await<images::ImageRecord>([&](Member& member, const auto& reply) {
        if (auto known = images::named(member.cluster(), pinned)) return reply(std::move(*known));
        member.images().supply().puller().look_up({.image = pinned}, {}, reply);
    });
    if (found) return found;
    return fail(why.code, why.detail + "\nits registry does not provide it either: " +
                              found.error().detail + "\nfirst run: shoal pull " + pinned);
}

}  // namespace

Result<void> copy_round(const Survey& found, const std::string& stage,
                        const std::function<bool()>& goes_on) {
    if (found.sources.empty()) return {};
    copier::SendOptions send{.index_file = stage + "/index", .spool_directory = stage};
    copier::ReceiveOptions receive{.directory = stage + "/copy"};
    for (const auto& [id, path] : found.sources) {
        send.roots.push_back({to_string(id), path});
        receive.names.push_back(to_string(id));
    }
    auto sockets = copies::make_socket_pair();
    if (!sockets) return fail(sockets.error());
    const auto receiver = copier::Child::start(receive, std::exchange(sockets->first, {}).get());
    if (!receiver) return fail(receiver.error());
    const auto sender = copier::Child::start(send, std::exchange(sockets->second, {}).get());
    if (!sender) return fail(sender.error());
    while (goes_on()) {
        pollfd control{sender->control(), POLLIN, 0};
        (void)::poll(&control, 1, 100);
        const auto event = sender->next_event();
        if (event && event->kind == copier::EventKind::WantsFreeze) sender->freeze({});
        if (!event || event->kind != copier::EventKind::Done) continue;
        return event->error.empty() ? Result<void>{} : fail(Errc::Io, event->error);
    }
    return fail(Errc::Conflict, "the import was cancelled");
}

Result<std::string> load_image(backup::Worker& worker, const DockerClient& docker,
                               const std::string& project, const Container& container,
                               bool is_taken) {
    const auto& name = container.tag;
    const auto origin = registry_digest_of(docker, project, container);
    auto record = load_export(worker, docker, container);
    // The containerd store may never have downloaded a layer that it had in unpacked form. Its
    // export then omits all layers.
    if (!record && record.error().code == Errc::NotFound && !origin.empty()) {
        record = look_up_instead(worker, api::pinned(name, origin), record.error());
    } else if (record) {
        record->origin = origin;
    }
    if (!record) return fail(record.error());
    ImageMeaning meaning{name, std::move(*record)};
    const auto& digest = meaning.record.digest;
    const auto named = worker.await<void>([&](Member& member, const auto& reply) {
        const auto known = images::named(member.cluster(), name);
        if (known && known->digest != digest &&
            (is_taken || !images::jobs_using(member.cluster(), known->digest).empty())) {
            meaning.name += "-docker-" + digest.substr(digest.size() - 8);
            meaning.record.origin.clear();  // No registry has this tag.
        }
        member.images().keeper()->look([&member, meaning, reply] {
            write_names(member, member.clock().wall(), {meaning}, reply);
        });
    });
    if (!named) return fail(named.error());
    auto pinned = api::pinned(meaning.name, digest);
    const auto unpacked = worker.await<void>([&](Member& member, const auto& reply) {
        member.images().store()->get_unpacked(
            pinned, [] { return true; }, reply);
    });
    return unpacked.transform([&] { return pinned; });
}

Result<void> stop_containers(const DockerClient& docker, const std::vector<Container>& containers) {
    std::map<std::uint32_t, std::vector<std::string>, std::greater<>> by_depth;
    for (const auto& one : containers) {
        if (auto done = set_policy(docker, {.id = one.id, .policy = "no"}); !done) return done;
        by_depth[one.depth].push_back(one.id);
    }
    for (const auto& [depth, ids] : by_depth) {
        std::list<std::future<Result<void>>> stops;
        for (const auto& id : ids) {
            stops.push_back(
                std::async(std::launch::async, [&] { return docker.change(id, "stop"); }));
        }
        for (auto& stop : stops) {
            if (auto done = stop.get(); !done) return done;
        }
    }
    return {};
}

Result<void> restore_containers(const DockerClient& docker,
                                const std::vector<Container>& containers, bool may_be_stopping) {
    Result<void> out;
    for (const auto& one : containers) {
        const auto now = docker.inspect("containers", one.id);
        if (!now && now.error().code == Errc::NotFound) continue;
        // Docker ignores the start of a container that it is still stopping.
        const bool stops_first = may_be_stopping && now && now->started == one.started;
        auto done = stops_first ? docker.change(one.id, "stop") : Result<void>{};
        if (done) done = set_policy(docker, one);
        if (done && one.running) done = docker.change(one.id, "start");
        if (!done) out = done;
    }
    return out;
}

}  // namespace shoal::host::imports
