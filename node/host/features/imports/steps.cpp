#include "node/host/features/imports/steps.h"

#include "node/host/copies/copies.h"
#include "node/host/copies/copy_files.h"
#include "node/host/features/backups/install.h"
#include "node/host/features/backups/source.h"
#include "node/host/features/imports/host_paths.h"
#include "node/host/features/imports/transfer.h"
#include "node/host/features/jobs/release_operation.h"
#include "node/volumes/copier/copier.h"
#include "placement/rules/copy_queries.h"

namespace shoal::host::imports {
namespace {

constexpr std::chrono::hours kDockerPatience{1};  // to save an image, or to stop a project

// Whether all containers are stopped, and none has started or was created since `before`.
bool have_rested(const std::vector<Container>& now, const std::vector<Container>& before) {
    return std::ranges::all_of(now, [&](const Container& one) {
        const auto known = std::ranges::find(before, one.id, &Container::id);
        return !one.running && known != before.end() && known->started == one.started;
    });
}

class Import {
public:
    Import(Task& task, backup::Worker& worker, Records& records)
        : task_(task), request_(task.request), worker_(worker), records_(records) {}

    Result<api::ImportReport> run() {
        const auto& step = request_.step;
        auto done = worker_.on_loop<void>([&](Member& member) { return recall(member); });
        if (done && step == "finish") {
            done = is_deployed_ ? enter(Phase::Done)
                                : fail(Errc::Conflict, "the jobs are not written yet");
        } else if (done && step == "cancel") {
            done = has_record_
                       ? undo(record_.phase == Phase::Stopping)
                       : fail(Errc::NotFound, "this node has no unfinished import of that name");
        } else if (done) {
            done = step == "plan" ? examine() : advance();
        }
        return done.transform([&] { return report(); });
    }

private:
    Result<void> recall(Member& member) {
        const auto& cluster = member.cluster();
        self_ = cluster.self();
        volume_root_ = std::filesystem::absolute(member.birth().volume_path);
        stage_ = member.copies().root() + "/import-" + request_.name;
        const auto known = records_.find(request_.name);
        const bool was_released = known && is_released(cluster, request_.name, *known);
        is_deployed_ = !cluster.view().jobs_of(request_.name).empty();
        if (is_deployed_ && (!was_released || request_.step == "cancel")) return already_deployed();
        has_record_ = known && (was_released == is_deployed_ || request_.step == "cancel");
        record_ = known && has_record_ ? *known : Record{.release = request_.release};
        // After a finished import and `down`, only the record has the restart policies.
        if (known) record_.containers = known->containers;
        return {};
    }

    [[nodiscard]] Result<void> already_deployed() const {
        return fail(Errc::Conflict,
                    "the project already has jobs in shoal; to return to Docker's data, first run: "
                    "shoal down -p " +
                        request_.name);
    }

    Result<void> look() {
        return survey(request_, record_.release, self_).transform([&](Survey found) {
            found_ = std::move(found);
        });
    }

    Result<void> examine() {
        if (auto done = look(); !done) return done;
        const bool is_current =
            have_rested(found_.containers, record_.containers) && record_.path == request_.path;
        if (is_deployed_) return is_current ? Result<void>{} : already_deployed();
        auto done = worker_.on_loop<void>(
            [&](Member& member) { return check_cluster(member, is_current); });
        if (!done || is_installed_) return done;
        // The copy of an earlier attempt is outdated, whatever has become of it.
        record_.phase = std::min(record_.phase, Phase::Stopping);
        record_.path = request_.path;
        note_containers();
        return measure();
    }

    Result<void> check_cluster(const Member& member, bool is_current) {
        const auto& view = member.cluster().view();
        if (!member.cluster().settled() || !view.reaches_half() || !view.facts.contains(self_)) {
            return fail(
                Errc::Conflict,
                "this node has just started or reaches too few nodes to know which volumes exist");
        }
        // A crash may have interrupted the installation. The next step awaits it, and checks again.
        if (placement::copy_index(view).copies().contains({record_.copy, self_}) &&
            request_.step == "plan")
            return {};
        const auto use = installation();
        is_installed_ =
            is_current && record_.phase == Phase::Installing &&
            std::ranges::all_of(use.volumes, [&](const auto& id) {
                return view.holder(id) == self_ && view.volumes.at(id).at(self_).promoted;
            });
        const auto vacant = is_installed_ ? Result<void>{} : backup::check_vacant(view, use);
        return vacant ? check_placement(view, request_, found_) : vacant;
    }

    // Keeps what an earlier attempt has changed in Docker.
    void note_containers() {
        const auto before = std::exchange(record_.containers, found_.containers);
        for (auto& one : record_.containers) {
            if (one.policy.empty()) one.policy = "no";
            const auto known = std::ranges::find(before, one.id, &Container::id);
            const bool is_untouched = record_.phase == Phase::Copying && one.policy != "no";
            if (known == before.end() || is_untouched) continue;
            one.running = one.running || known->running;
            one.policy = known->policy;
            one.retries = known->retries;
        }
    }

    Result<void> measure() {
        std::uint64_t total = 0;
        for (const auto& [id, path] : found_.sources) {
            if (is_at_or_below(stage_, path))
                return fail(Errc::Conflict, path + " contains the volumes of this node");
            if (auto good = backup::check_no_mounts_below(path); !good) return good;
            sizes_[id] = backup::allocated_bytes(path);
            total += sizes_[id];
        }
        // The next step removes or installs the copy of an earlier attempt, and measures again.
        if (record_.copy != 0 && request_.step == "plan") return {};
        return copies::make_copies_directory(volume_root_).and_then([&] {
            return backup::check_room(volume_root_,
                                      total - std::min(total, backup::allocated_bytes(stage_)));
        });
    }

    Result<void> advance() {
        auto done = discard_copy().and_then([&] { return examine(); });
        if (!done || is_deployed_) return done;
        if (!is_installed_) done = transfer();
        if (done && is_installed_) done = request_.volume ? forget() : remove_stage();
        // The step that has cancelled this one comes next, and undoes the import.
        if (done || !goes_on()) return done;
        const auto undone = undo(false);
        return fail(Errc::Io, done.error().detail +
                                  (undone ? "\nthe import is undone"
                                          : "\nit could not be undone: " + undone.error().detail));
    }

    Result<void> transfer() {
        std::error_code ignored;  // If the directory is missing, its first use fails.
        auto done = enter(record_.phase);
        std::filesystem::create_directory(stage_, ignored);
        for (const auto& one : record_.containers) {
            if (done) done = load_image_of(one);
        }
        if (done && std::ranges::any_of(found_.containers, &Container::running)) {
            done = copy(request_.step == "copy" ? "copying the volumes while Docker runs"
                                                : "copying the changes");
        }
        if (!done || request_.step == "copy") return done;
        if (!record_.containers.empty()) done = stop_docker();
        return done.and_then([&] { return install(); });
    }

    Result<void> load_image_of(const Container& container) {
        const auto& name = container.tag;
        const auto key = name + " " + container.image_id;
        if (name.empty() || record_.images.contains(key)) return {};
        if (request_.step != "copy")
            return fail(Errc::Conflict, container.name + " has an image that was not copied");
        const bool is_taken = std::ranges::any_of(
            record_.images, [&](const auto& other) { return other.first.starts_with(name + " "); });
        const auto pinned =
            announce("loading the image of " + container.name)
                .and_then([&] { return docker(); })
                .and_then([&](const auto& client) {
                    return load_image(worker_, client, request_.name, container, is_taken);
                });
        if (!pinned) return fail(pinned.error());
        record_.images[key] = *pinned;
        return enter(record_.phase);
    }

    Result<void> stop_docker() {
        const auto client =
            announce("stopping Docker's containers").and_then([&] { return docker(); });
        if (!client) return fail(client.error());
        auto done = enter(Phase::Stopping);
        if (done) done = stop_containers(*client, record_.containers);
        if (done) done = look();
        // A container may have restarted during the copy. A new one fails have_rested().
        for (auto& one : record_.containers) {
            const auto now = std::ranges::find(found_.containers, one.id, &Container::id);
            if (now != found_.containers.end()) one.started = now->started;
        }
        return done;
    }

    Result<void> install() {
        const auto before = found_;
        auto done = copy("copying the final state");
        if (done) done = look();
        if (!done) return done;
        if (!have_rested(before.containers, record_.containers) ||
            !have_rested(found_.containers, record_.containers) ||
            found_.containers.size() != record_.containers.size() ||
            found_.sources != before.sources) {
            return fail(Errc::Conflict,
                        "something else has started or changed Docker's containers");
        }
        record_.copy = copies::Copies::new_id();
        done = announce("installing the volumes");
        if (done) done = enter(Phase::Installing);
        if (done && !found_.sources.empty())
            done = backup::install_volumes(worker_, stage_ + "/copy", installation());
        is_installed_ = done.has_value();
        return done;
    }

    // After a crash, the node either finishes the installation of the copy, or lets it be removed.
    Result<void> discard_copy() {
        if (record_.copy == 0) return {};
        std::string path;
        for (int attempt = 0; attempt < 600 && worker_.sleep(std::chrono::milliseconds{100});
             ++attempt) {
            const auto is_known = worker_.on_loop<bool>([&](Member& member) {
                path = member.copies().path_of(record_.copy);
                member.copies().request(
                    {.action = placement::CopyAction::Remove, .copy = record_.copy},
                    [](const auto& /*response*/) {});
                return placement::copy_index(member.cluster().view())
                    .copies()
                    .contains({record_.copy, self_});
            });
            if (!is_known.value_or(true)) return copier::remove_copy(path);
        }
        return fail(Errc::Conflict,
                    "the copy of an earlier attempt is still in use; see 'shoal volume ls'");
    }

    Result<void> undo(bool may_be_stopping) {
        // Docker must not start beside jobs that were written in the meantime.
        auto done = worker_.on_loop<void>([&](Member& member) {
            return member.cluster().view().jobs_of(request_.name).empty() ? Result<void>{}
                                                                          : already_deployed();
        });
        (void)remove_stage();  // Docker may need the space.
        if (done && record_.phase != Phase::Copying && !record_.containers.empty()) {
            (void)announce("starting Docker's containers again");
            done = docker().and_then([&](const auto& client) {
                return restore_containers(client, record_.containers, may_be_stopping);
            });
        }
        if (record_.phase >= Phase::Installing) {
            (void)announce(
                "shoal's volumes stay, and will be outdated; remove them with 'shoal volume rm'");
        }
        if (done) done = discard_copy();
        return done ? forget() : done;
    }

    Result<void> forget() {
        return remove_stage().and_then([&] { return records_.put(request_.name, std::nullopt); });
    }

    Result<void> remove_stage() { return copier::remove_copy(stage_); }

    Result<void> enter(Phase phase) {
        record_.phase = phase;
        return records_.put(request_.name, record_);
    }

    Result<void> copy(const std::string& activity) {
        return announce(activity).and_then(
            [&] { return copy_round(found_, stage_, [&] { return goes_on(); }); });
    }

    // Fails if the import must not go on.
    Result<void> announce(const std::string& activity) {
        if (task_.cancelled) return fail(Errc::Conflict, "the import was cancelled");
        return worker_.on_loop<void>([&](Member& /*member*/) {
            task_.progress.push_back(activity);
            return Result<void>{};
        });
    }

    bool goes_on() { return !task_.cancelled && worker_.sleep({}); }

    [[nodiscard]] Result<DockerClient> docker() const {
        return connect_to_docker(request_.docker_config, kDockerPatience);
    }

    [[nodiscard]] placement::CopyRequest installation() const {
        placement::CopyRequest use{.copy = record_.copy};
        for (const auto& [id, path] : found_.sources) {
            use.volumes.push_back(id);
        }
        return use;
    }

    api::ImportReport report() {
        api::ImportReport out{to_hex(record_.release), is_deployed_};
        out.differences.assign(found_.differences.begin(), found_.differences.end());
        for (const auto& one : record_.containers) {
            const auto retries = one.retries == 0 ? "" : ":" + std::to_string(one.retries);
            out.containers.push_back(
                {one.name, one.service, one.image_name, one.policy + retries, one.running});
            const auto image = record_.images.find(one.tag + " " + one.image_id);
            if (image != record_.images.end()) out.images[one.service] = image->second;
        }
        for (const auto& [id, size] : sizes_) {
            out.volumes.push_back({to_string(id), found_.sources[id], size});
        }
        return out;
    }

    Task& task_;
    const Request& request_;
    backup::Worker& worker_;
    Records& records_;
    NodeId self_;
    std::string volume_root_;
    std::string stage_;
    Record record_;
    Survey found_;
    std::map<job::VolumeId, std::uint64_t> sizes_;
    bool has_record_ = false;
    bool is_installed_ = false;  // The volumes have the data of the stopped containers.
    bool is_deployed_ = false;
};

}  // namespace

Result<api::ImportReport> run_step(Task& task, backup::Worker& worker, Records& records) {
    return Import{task, worker, records}.run();
}

}  // namespace shoal::host::imports
