#include "node/host/features/imports/survey.h"

#include "node/api/image_name.h"
#include "node/base/ascii.h"
#include "node/host/features/imports/docker_check.h"
#include "node/host/features/imports/docker_daemon.h"
#include "node/host/features/imports/host_paths.h"
#include "node/images/unkept.h"
#include "node/job/port_range.h"
#include "placement/model/copy_records.h"
#include "placement/rules/implied.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/publishing.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::imports {
namespace {

constexpr std::chrono::seconds kSurveyPatience{60};

const job::Mount* mount_at(const job::Spec& spec, const std::string& companion,
                           const std::string& target) {
    const auto normal = [](const std::filesystem::path& path) {
        return (path / "").lexically_normal();
    };
    for (const auto& mount : spec.container.mounts) {
        if (mount.container == companion && normal(mount.target) == normal(target)) return &mount;
    }
    return nullptr;
}

bool needs_no_import(const job::Mount* mount) {
    return mount != nullptr && mount->kind != job::MountKind::Volume &&
           mount->kind != job::MountKind::Bind;
}

std::string job_name_for(const DockerContainer& container) {
    auto name = lower(container.project + "/" + container.compose_service);
    std::ranges::replace(name, '.', '-');
    return name;
}

// A file gives other values if its variables are not set as they were for Docker.
void note_differences(const job::Spec& spec, const DockerDetails& running,
                      std::set<std::string>& out) {
    for (const auto& [key, value] : spec.container.environment) {
        if (std::ranges::count(running.environment, fmt::format("{}={}", key, value)) == 0)
            out.insert(fmt::format("{} gets another value of {} than in Docker", spec.name, key));
    }
    for (const auto& text : running.host_ports) {
        const int port = parse_number<std::uint16_t>(text).value_or(0);
        const auto has_port = [&](const job::PortWish& wish) {
            return port >= wish.host_port &&
                   port < wish.host_port + static_cast<int>(job::port_count(wish));
        };
        if (port != 0 && std::ranges::none_of(spec.container.ports, has_port))
            out.insert(fmt::format("{} no longer publishes port {}", spec.name, port));
    }
}

// Collects all obstacles, so that the user can remove them at once.
class ProjectSurvey {
public:
    ProjectSurvey(const Request& request, const DockerClient& docker, const SubmissionId& release,
                  const NodeId& self)
        : request_(request),
          docker_(docker),
          release_(release),
          global_slot_(placement::slot_of(self)) {}

    Result<Survey> run() {
        containers_ = value_of(docker_.containers());
        volumes_ = value_of(docker_.volumes());
        std::ranges::stable_sort(containers_, {}, &DockerContainer::number);
        for (const auto& spec : request_.jobs) {
            if (!job::is_hook(spec)) add_job(spec);
        }
        for (const auto& spec : request_.jobs) {
            add_namesakes(spec);
        }
        for (const auto& container : containers_) {
            if (std::ranges::count(out_.containers, container.id, &Container::id) == 0)
                check_bystander(container);
        }
        if (problems_.empty() && out_.containers.empty() && out_.sources.empty()) {
            refuse("Docker has no container or volume of a project {}; -p selects another name",
                   request_.name);
        }
        if (out_.sources.size() > placement::kGroupVolumesMax)
            refuse("the project has more than {} volumes", placement::kGroupVolumesMax);
        if (!problems_.empty())
            return fail(Errc::Conflict, fmt::format("{}", fmt::join(problems_, "\n")));
        return std::move(out_);
    }

private:
    void refuse(const char* format, const auto&... values) {
        problems_.insert(fmt::format(fmt::runtime(format), values...));
    }

    template <class Value>
    Value value_of(Result<Value> result) {
        if (!result) problems_.insert(result.error().detail);
        return std::move(result).value_or(Value{});
    }

    DockerDetails image_of(const DockerContainer& container, const DockerDetails& details) {
        if (details.image_id.empty()) return {};  // The container could not be inspected.
        auto image = docker_.image_of(details);
        if (image || image.error().code != Errc::NotFound) return value_of(std::move(image));
        refuse(
            "Docker no longer has the image that {} runs; first run: docker compose up -d "
            "--force-recreate {}",
            container.name, container.compose_service);
        return {};
    }

    void add_job(job::Spec spec) {
        auto& depth = depths_[spec.name];
        for (const auto& after : spec.after) {
            depth = std::max(depth, depths_[after.job] + 1);
        }
        const auto first = std::ranges::find(containers_, spec.name, job_name_for);
        if (first != containers_.end()) {
            const auto details = value_of(docker_.inspect("containers", first->id));
            note_differences(spec, details, out_.differences);
            const auto count = std::ranges::count(containers_, spec.name, job_name_for);
            if (count != spec.replicas) {
                out_.differences.insert(
                    fmt::format("{} is scaled from {} to {}", spec.name, count, spec.replicas));
            }
            auto folders = image_of(*first, details).declared_volumes;
            std::erase_if(folders, std::not_fn(job::is_plain_path));
            placement::imply(
                spec, {.folders = images::unkept(folders, spec.container), .submission = release_});
        }
        add_service(spec, {}, spec.container.image);
        for (const auto& companion : spec.container.containers) {
            ++depth;
            add_service(spec, companion.name, companion.image);
        }
        out_.jobs.push_back(std::move(spec));
    }

    // `companion` is empty for the job's main container.
    void add_service(const job::Spec& spec, const std::string& companion,
                     const std::string& image) {
        const auto name = companion.empty() ? spec.name : request_.name + "/" + companion;
        const auto wanted = value_of(api::parse_image_name(image));
        const auto tag = wanted.digest.empty() ? wanted.name : "";
        auto index = spec.global ? global_slot_ : 0;
        std::set<std::string> image_ids;
        for (const auto& one : containers_) {
            if (job_name_for(one) != name) continue;
            const auto details = value_of(docker_.inspect("containers", one.id));
            const auto image_id = image_of(one, details).id;
            if (!image_id.empty()) image_ids.insert(image_id);
            if (details.auto_remove) refuse("Docker would delete {} when it stops", one.name);
            out_.containers.push_back({one.id, one.name, one.compose_service, tag, image_id,
                                       details.image_name, details.started, details.running,
                                       details.restart_policy, details.restart_retries,
                                       depths_[spec.name]});
            for (const auto& mount : one.mounts) {
                match(one.name, mount, mount_at(spec, companion, mount.target), index);
            }
            ++index;
        }
        if (image_ids.size() > 1) refuse("the containers of {} run different images", name);
    }

    void match(const std::string& container, const DockerMount& theirs, const job::Mount* ours,
               std::uint32_t index) {
        if (needs_no_import(ours)) return;
        const bool is_volume = volumes_.contains(theirs.volume);
        const auto& source = is_volume ? volumes_.at(theirs.volume) : theirs.source;
        std::error_code ignored;
        // Files and read-only directories may travel with the job.
        const bool has_data = (is_volume || theirs.writable) && can_hold_data(source) &&
                              has_entries(source) &&
                              (ours != nullptr || std::filesystem::is_directory(source, ignored));
        if (ours != nullptr) {
            const auto path = host_path(*ours);
            if (is_volume && path.empty())
                return add_volume({ours->source, ours->shared ? 0 : index}, theirs.volume);
            if (is_same_file(path, source)) return;
        }
        if (has_data) {
            refuse(
                "{0} has data in {1}, which the file does not mount at {2}; add that mount, as '- "
                "{2}' for an anonymous volume",
                container, source, theirs.target);
        }
    }

    [[nodiscard]] std::string host_path(const job::Mount& mount) const {
        if (mount.kind == job::MountKind::Bind) return mount.source;
        return request_.directories.contains(mount.source) ? request_.directories.at(mount.source)
                                                           : "";
    }

    void add_volume(const job::VolumeId& id, const std::string& name) {
        if (!value_of(docker_.inspect("volumes", name)).is_plain_volume) {
            refuse("Docker's volume {} belongs to a plugin or a device, and cannot be copied",
                   name);
        }
        if (targets_.try_emplace(name, id).first->second != id) {
            refuse(
                "several containers share Docker's volume {}, but would get one each; scale the "
                "service to 1",
                name);
        }
        if (out_.sources.try_emplace(id, volumes_.at(name)).first->second != volumes_.at(name))
            refuse("several volumes of Docker would become {}", to_string(id));
    }

    // `docker compose down` leaves named volumes without a container.
    void add_namesakes(const job::Spec& spec) {
        for (const auto& id :
             job::volumes_of(spec.container.mounts, spec.global ? global_slot_ : 0)) {
            if (volumes_.contains(id.name) && !out_.sources.contains(id) &&
                !request_.directories.contains(id.name))
                add_volume(id, id.name);
        }
    }

    void check_bystander(const DockerContainer& one) {
        if (one.state == "created" || one.state == "dead") return;
        const bool shares = std::ranges::any_of(
            one.mounts, [&](const auto& mount) { return targets_.contains(mount.volume); });
        if (!shares && one.project != request_.name) return;
        if (one.state == "exited" && !value_of(docker_.restarts_always(one.id))) return;
        if (!one.service.empty()) {
            return refuse(
                "Swarm's tasks cannot be taken over; first run: docker service scale {}=0",
                one.service);
        }
        refuse(
            "{0} {1} the project, but is none of the selected services; first run: docker update "
            "--restart no {0} && docker stop {0}",
            one.name, shares ? "mounts a volume of" : "belongs to");
    }

    const Request& request_;
    const DockerClient& docker_;
    SubmissionId release_;
    std::uint32_t global_slot_;
    std::vector<DockerContainer> containers_;
    DockerVolumes volumes_;
    std::map<std::string, job::VolumeId> targets_;  // by the name in Docker
    std::map<std::string, std::uint32_t> depths_;
    std::set<std::string> problems_;
    Survey out_;
};

Result<Survey> survey_directory(const Request& request, const job::VolumeId& volume) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(request.path, ignored) ||
        !can_hold_data(resolved_path(request.path)))
        return fail(Errc::NotFound, request.path + " is not a directory with data on this node");
    if (!request.docker_config.empty()) {
        const auto deadline = std::chrono::steady_clock::now() + kSurveyPatience;
        const auto report =
            check_docker({.config = request.docker_config, .paths = {request.path}}, deadline);
        for (const auto& writer : report.writers) {
            if (!writer.blocks || !writer.running) continue;
            return fail(Errc::Conflict,
                        fmt::format("Docker's container {} writes to {}; stop it first",
                                    writer.container, writer.source));
        }
    }
    return Survey{.sources = {{volume, request.path}}};
}

}  // namespace

Result<DockerClient> connect_to_docker(const std::string& config, std::chrono::seconds patience) {
    if (config.empty())
        return fail(Errc::Conflict, "this agent does not look for Docker; see SHOAL_DOCKER_CONFIG");
    const auto daemon = read_docker_config(config);
    if (!daemon) return fail(daemon.error());
    if (!is_dockerd_running(*daemon))
        return fail(Errc::Conflict, "dockerd is not running, according to " + daemon->pid_file);
    DockerClient client{daemon->socket, std::chrono::steady_clock::now() + patience};
    return client.identify().transform([&] { return client; });
}

Result<Survey> survey(const Request& request, const SubmissionId& release, const NodeId& self) {
    if (request.volume) return survey_directory(request, *request.volume);
    return connect_to_docker(request.docker_config, kSurveyPatience)
        .and_then([&](const auto& docker) {
            return ProjectSurvey{request, docker, release, self}.run();
        });
}

Result<void> check_placement(const placement::View& view, const Request& request,
                             const Survey& found) {
    for (const auto& [name, path] : request.directories) {
        const auto holder = view.holder({name, 0});
        if (holder &&
            (holder != view.self || view.volumes.at({name, 0}).at(*holder).path.empty())) {
            return fail(Errc::Conflict, fmt::format("volume {}.0 on {} would be used instead of {}",
                                                    name, view.name_of(*holder), path));
        }
    }
    placement::Occupancy occupancy{view};
    for (auto spec : found.jobs) {
        placement::share_ports(spec, nullptr, true);
        const auto fits = [&](const auto& node) {
            // Docker's containers stop first, so the job must not have to wait for batch tasks.
            const auto objection =
                occupancy.objection(node.first, spec, placement::Headroom::Preemptible);
            // Writing the job through this node's socket grants the privileges.
            return view.is_present(node.first) &&
                   (!objection || objection->filter == placement::Filter::Privilege);
        };
        const bool has_data = !job::volumes_of(spec.container.mounts, 0).empty();
        if (has_data ? !fits(*view.facts.find(view.self))
                     : std::ranges::none_of(view.facts, fits)) {
            return fail(Errc::Conflict,
                        fmt::format("{} could not run: {} {}", spec.name, view.name_of(view.self),
                                    occupancy.obstacle(view.self, spec)));
        }
        if (has_data || view.facts.size() == 1)
            occupancy.add(view.self, spec.name, placement::reserved(spec));
    }
    return {};
}

}  // namespace shoal::host::imports
