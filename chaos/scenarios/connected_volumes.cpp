// The seed generates a project that fits on one node, and the way in which it reaches a cluster.
// Later, the project gains services. It checks M4 and M5.
#include "chaos/scenarios/scenario_run.h"

#include <algorithm>
#include <map>

namespace shoal::chaos {
namespace {

using Services = std::vector<job::Spec>;

constexpr std::uint64_t kServiceMemory = 256ULL << 20U;
constexpr const char* kUploads = "shop.uploads";

job::Spec plain_service(const std::string& name) {
    job::Spec out{.name = "shop/" + name};
    out.container.image = name;
    out.container.need = {100, kServiceMemory};
    out.container.labels[placement::kComposeJobLabel] = "shop";
    return out;
}

void mount_volume(job::Spec& spec, const std::string& volume, const std::string& container = {}) {
    auto& mounts = spec.container.mounts;
    if (std::ranges::count(mounts, volume, &job::Mount::source) != 0) return;
    mounts.push_back({.source = volume, .target = "/" + volume, .container = container});
}

// As in a Compose file, a volume is shared if several services mount it.
void share_volumes(Services& services) {
    std::map<std::string, int> users;
    for (const auto& spec : services) {
        for (const auto& mount : spec.container.mounts) {
            ++users[mount.source];
        }
    }
    for (auto& spec : services) {
        for (auto& mount : spec.container.mounts) {
            mount.external = mount.source == kUploads;
            mount.shared = mount.external || users[mount.source] > 1;
        }
    }
}

bool is_one_shot(const job::Spec& spec) {
    return spec.restart == job::RestartPolicy::Never;
}

class ConnectedVolumesRun final : public ScenarioRun {
public:
    explicit ConnectedVolumesRun(const ScenarioOptions& options)
        : ScenarioRun{options.seed % 7 == 0 ? Host{7} : Host{3}, options},
          home_(any_host()),
          has_small_nodes_(options.seed % 4 == 0),
          has_own_names_(options.seed % 4 == 1) {}

    std::optional<Violation> run() {
        for (const auto& machine : cluster().machines()) {
            machine->facts.privileged = false;
            if (has_small_nodes_ && machine->host != home_)
                machine->facts.capacity.memory_bytes = kServiceMemory * (1 + random().below(6));
        }
        start(std::chrono::seconds{5});
        const auto first = generate();
        bring_up(first);
        if (!has_small_nodes_) {  // A small node need not have room for more.
            check_spread(first);
            bring_up(additions_to(first));
        }
        return finish();
    }

private:
    [[nodiscard]] bool one_in(std::uint64_t count) { return random().below(count) == 0; }

    // Volumes that have a `name:` do not begin with the name of the project.
    [[nodiscard]] std::string volume_name(std::uint64_t number) const {
        return std::string{has_own_names_ ? "own" : "shop_v"} + std::to_string(number);
    }

    Services generate() {
        Services out;
        const auto size = 3 + random().below(6);
        for (std::uint64_t i = 0; i < size; ++i) {
            auto spec = plain_service(std::string(1, static_cast<char>('a' + i)));
            for (auto count = random().below(3); count > 0; --count) {
                mount_volume(spec, volume_name(random().below(size)));
            }
            if (one_in(4)) {
                spec.container.image = "once";
                spec.restart = job::RestartPolicy::Never;
            } else if (one_in(4)) {
                spec.replicas = 2;
            } else if (one_in(4)) {  // as with `network_mode: service:`
                spec.container.container_name = "main";
                spec.container.containers.push_back({.name = "guest", .image = "guest"});
                mount_volume(spec, volume_name(random().below(size)), "guest");
            }
            if (!out.empty() && one_in(2)) depend(spec, out[random().below(out.size())]);
            if (one_in(6)) bind_to_home(spec);
            out.push_back(std::move(spec));
        }
        share_volumes(out);
        return out;
    }

    static void depend(job::Spec& spec, const job::Spec& on) {
        using Condition = job::After::Condition;
        spec.after.push_back({on.name, is_one_shot(on) ? Condition::Complete : Condition::Healthy});
    }

    void bind_to_home(job::Spec& spec) {
        if (one_in(3)) {
            mount_volume(spec, kUploads);
        } else if (one_in(2)) {
            spec.container.process.cap_add = {"NET_ADMIN"};
        } else {
            spec.constraints.push_back(
                {"node.name", job::Constraint::Op::Equals, cluster().machine(home_).facts.name});
        }
    }

    // One service gets a new volume, and a later one connects that to a volume of the project.
    Services additions_to(const Services& running) {
        Services out{plain_service("cache"), plain_service("backup")};
        for (auto& spec : out) {
            mount_volume(spec, volume_name(99));
        }
        share_volumes(out);
        depend(out[1], out[0]);
        for (const auto& spec : running) {
            const auto& mounts = spec.container.mounts;
            const auto shared = std::ranges::find_if(mounts, &job::Mount::shared);
            if (shared == mounts.end()) continue;
            out[1].container.mounts.push_back(*shared);
            out[1].container.mounts.back().container.clear();
            break;
        }
        return out;
    }

    void bring_up(Services services) {
        random().shuffle(std::span{services});
        const bool grants_first = one_in(2);
        if (grants_first) grant(services);
        if (one_in(2)) {
            release(services);
        } else {
            write_singly(services);
        }
        run_up_to(1'000);
        if (!grants_first) grant(services);
        for (const auto& spec : services) {
            expect(
                "M4", spec.name + " does not come up", [&] { return is_up(spec); },
                std::chrono::seconds{60});
        }
    }

    // Permits and host directories travel apart from the jobs, and may arrive later.
    void grant(const Services& services) {
        const job::VolumeId uploads{kUploads, 0};
        for (const auto& spec : services) {
            if (job::needs_privilege(spec.container.process)) workload().permit(home_, spec);
            if (std::ranges::count(spec.container.mounts, kUploads, &job::Mount::source) != 0 &&
                cluster().machine(home_).volumes.insert(uploads).second) {
                cluster().feed(home_, agent::SetVolume{uploads, "/srv/uploads"});
            }
        }
    }

    void release(const Services& services) {
        ++releases_;
        agent::ClientRelease release{.request = (std::uint64_t{1} << 42U) + releases_,
                                     .project = "shop",
                                     .info = {.id = {1, releases_}}};
        for (const auto& spec : services) {
            release.jobs.push_back({.spec = spec, .release = release.info});
        }
        release.wall = cluster().wall(cluster().machine(home_));
        cluster().feed(home_, release);
    }

    // Different nodes accept the jobs, either at the same time or with pauses.
    void write_singly(const Services& services) {
        const bool pauses = one_in(2);
        for (const auto& spec : services) {
            workload().submit(any_host(), spec);
            if (pauses) run_up_to(2'000);
        }
    }

    [[nodiscard]] bool is_up(const job::Spec& spec) const {
        using placement::ClaimState;
        const auto wanted = is_one_shot(spec) ? ClaimState::Complete : ClaimState::Healthy;
        for (std::uint32_t index = 0; index < spec.replicas; ++index) {
            const auto claims = view_of(home_).claims_of({spec.name, index});
            if (std::ranges::none_of(claims,
                                     [&](auto& held) { return held.claim.state == wanted; }))
                return false;
        }
        return true;
    }

    void check_spread(const Services& services) {
        for (const auto& spec : services) {
            const bool is_free = spec.constraints.empty() &&
                                 !job::needs_privilege(spec.container.process) &&
                                 std::ranges::none_of(spec.container.mounts, &job::Mount::shared);
            const auto all = replicas(spec.name);
            if (is_free && spec.replicas == 2 && all.size() == 2 &&
                all.begin()->first == all.rbegin()->first) {
                oracles().fail("M5", "the replicas of " + spec.name + " share a node");
            }
        }
    }

    Host home_;  // The whole project fits on this node, and bound services need it.
    bool has_small_nodes_;
    bool has_own_names_;
    std::uint64_t releases_ = 0;
};

}  // namespace

std::optional<Violation> run_connected_volumes(const ScenarioOptions& options) {
    return ConnectedVolumesRun{options}.run();
}

}  // namespace shoal::chaos
