#include "node/compose/companions.h"

#include "node/compose/pods.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::string_view kSharedNetwork = "service:";
constexpr std::string_view kNetworkOfContainer = "container:";

// The keys that describe a whole replica or job.
constexpr auto kKeysOfTheJob = std::to_array<std::string_view>(
    {"ports", "expose", "networks", "links", "hostname", "domainname", "dns", "dns_opt",
     "dns_search", "extra_hosts", "pre_start", "triggers", "deploy.placement",
     "deploy.endpoint_mode", "deploy.update_config", "deploy.rollback_config"});

job::CompanionRestart own_policy(const Service& service) {
    using enum job::CompanionRestart;
    if (service.job.restart == job::RestartPolicy::Always) return Always;
    return service.job.restart == job::RestartPolicy::Never ? Never : OnFailure;
}

Path condition_path(const Service& service, const Dependency& dependency) {
    return {"services", service.name, "depends_on", dependency.service, "condition"};
}

class CompanionCheck {
public:
    CompanionCheck(Project& project, Service& companion, const Service& main,
                   const std::vector<Path>& ignored, Problems& problems)
        : project_(project),
          companion_(companion),
          main_(main),
          keys_(at(at(project.root, "services"), companion.name)),
          ignored_(ignored),
          problems_(problems) {}

    void run() {
        const auto move_it = "set it on " + shown(main_.name) + " instead";
        for (const auto key : kKeysOfTheJob) {
            report(key, move_it);
        }
        for (const Member& key : at(keys_, "x-shoal").members) {
            if (key.key != "probes" && key.key != "fs_group") report("x-shoal." + key.key, move_it);
        }
        for (const char* key : {"labels", "label_file", "deploy.labels"}) {
            report(key, move_it, Treatment::Warned);
        }
        if (companion_.job.constraints != main_.job.constraints) report("platform", move_it);
        if (companion_.job.replicas != main_.job.replicas) {
            report("scale", move_it);
            report("deploy.replicas", move_it);
        }
        if (companion_.job.global != main_.job.global ||
            job::is_batch(companion_.job) != job::is_batch(main_.job)) {
            report("deploy.mode", move_it);
        }
        if (companion_.job.container.health.kind == job::HealthCheck::Kind::Image) {
            report("healthcheck", "the image's check is not used there, so set a 'test'");
        }
        settle_restart();
        settle_dependencies();
    }

private:
    // Adds a finding, and returns true, if the service has the key.
    bool report(std::string_view key, const std::string& advice,
                Treatment treatment = Treatment::Refused) {
        Path path{"services", companion_.name};
        const Value* value = &keys_;
        for (const std::string& part : parse_path(key).value_or(Path{})) {
            value = &at(*value, part);
            path.push_back(part);
        }
        const bool is_empty = value->text.empty() && value->items.empty() && value->members.empty();
        if (!is_said(*value) || is_empty) return false;
        add_finding(std::move(path), value->mark, advice, treatment);
        return true;
    }

    void add_finding(Path path, Mark mark, const std::string& advice, Treatment treatment) {
        project_.findings.push_back(
            {std::move(path), mark, treatment,
             "the service runs in each replica of " + shown(main_.name) + "; " + advice});
    }

    // Adds a finding, and returns true, if --allow-ignored names a key that releases refused.
    bool is_left_out(const Path& path, Mark mark) {
        auto finding = left_out_on_request(path, mark, ignored_);
        if (finding) project_.findings.push_back(std::move(*finding));
        return finding.has_value();
    }

    // Whether a service that `counts` waits until `awaited` has completed.
    [[nodiscard]] bool is_awaited(const Service& awaited, const auto& counts) const {
        return std::ranges::any_of(project_.services, [&](const Service& other) {
            const auto wait = std::ranges::find(other.after, awaited.name, &Dependency::service);
            return wait != other.after.end() &&
                   condition_of(wait->condition) == job::After::Condition::Complete &&
                   counts(other, *wait);
        });
    }

    // If the whole replica runs to completion, other jobs wait for that instead.
    [[nodiscard]] bool must_complete() const {
        const auto is_outside = [&](const Service& other, const Dependency& /*wait*/) {
            return pod_name(other) != main_.name;
        };
        const bool replica_completes = job::is_batch(main_.job) || is_awaited(main_, is_outside);
        return is_awaited(companion_, [&](const Service& other, const Dependency& wait) {
            if (is_outside(other, wait)) return !replica_completes;
            return !left_out_on_request(condition_path(other, wait), wait.mark, ignored_);
        });
    }

    void settle_restart() {
        CompanionSettings& out = companion_.companion;
        out.must_complete = must_complete();
        if (out.must_complete) out.restart = own_policy(companion_);
        if (companion_.job.restart == main_.job.restart) return;
        const Value& policy = at(at(keys_, "deploy"), "restart_policy");
        const Value& restart = at(keys_, "restart");
        Path path{"services", companion_.name, "restart"};
        if (is_said(policy)) path = {"services", companion_.name, "deploy", "restart_policy"};
        if (!policy.members.empty() || !restart.text.empty()) {
            const Mark mark = is_said(policy) ? policy.mark : restart.mark;
            if (!is_left_out(path, mark)) out.restart = own_policy(companion_);
        } else if (!out.must_complete) {
            // It may be a server, whose failure would otherwise leave the replica unready for good.
            out.is_restart_implied = main_.job.restart == job::RestartPolicy::Always;
            if (out.is_restart_implied) out.restart = job::CompanionRestart::OnFailure;
            project_.remarks.push_back(
                {companion_.mark, path_in_file(companion_) +
                                      ": restart is on-failure, the default in the replicas of " +
                                      shown(main_.name) + "; set 'restart' for another policy"});
        }
    }

    void settle_dependencies() {
        for (const Dependency& dependency : companion_.after) {
            const auto other =
                std::ranges::find(project_.services, dependency.service, &Service::name);
            const auto condition = condition_of(dependency.condition);
            if (other == project_.services.end() || pod_name(*other) != main_.name ||
                condition == job::After::Condition::Started) {
                continue;
            }
            auto path = condition_path(companion_, dependency);
            if (other->name == main_.name && condition == job::After::Condition::Complete) {
                add_finding(std::move(path), dependency.mark,
                            "the replica ends with that service, so use service_healthy",
                            Treatment::Refused);
            } else if (!is_left_out(path, dependency.mark)) {
                companion_.companion.after.push_back(other->name);
            }
        }
        const auto wait = std::ranges::find(main_.after, companion_.name, &Dependency::service);
        if (wait == main_.after.end()) return;
        problems_.add(wait->mark, "depends_on: " + shown(companion_.name) +
                                      " uses the network of " + shown(main_.name) +
                                      ", so it starts later; remove this dependency");
    }

    Project& project_;
    Service& companion_;
    const Service& main_;
    const Value& keys_;
    const std::vector<Path>& ignored_;
    Problems& problems_;
};

// Returns why the service cannot run in the replicas of `main`, or null.
const char* companion_fault(const Service& service, const Service* main) {
    if (main == nullptr) return " does not run because none of its profiles is enabled";
    if (main == &service) return " is the service itself; name another service";
    if (!main->companion_of.empty()) return " uses the network of another service; name that one";
    if (main->job.container.process.no_network)
        return " has no network to share; remove its 'network_mode'";
    return nullptr;
}

const Member* service_with_container_name(const Value& services, std::string_view name) {
    const auto found = std::ranges::find_if(services.members, [&](const Member& service) {
        return !name.empty() && at(service.value, "container_name").text == name;
    });
    return found == services.members.end() ? nullptr : &*found;
}

}  // namespace

void read_companion(const Value& keys, const Surroundings& around, Service& out,
                    Problems& problems) {
    const Value& mode = at(keys, "network_mode");
    const bool names_container = mode.text.starts_with(kNetworkOfContainer);
    if (!names_container && !mode.text.starts_with(kSharedNetwork)) return;
    const Path path{"services", out.name, "network_mode"};
    const auto name = mode.text.substr(mode.text.find(':') + 1);
    const Value& services = at(around.root, "services");
    if (auto left_out = left_out_on_request(path, mode.mark, around.ignored)) {
        out.findings.push_back(std::move(*left_out));
    } else if (names_container) {
        if (const Member* main = service_with_container_name(services, name)) {
            out.companion_of = main->key;
            return;
        }
        out.findings.push_back({path, mode.mark, Treatment::Refused,
                                "no service of this project has the container_name " + shown(name) +
                                    "; move both services into one file"});
    } else if (services.find(name) == nullptr) {
        problems.add(mode.mark, "network_mode: " + shown(name) +
                                    " is not defined; declare it under the top-level 'services'");
    } else {
        out.companion_of = name;
    }
}

void settle_companions(Project& project, const std::vector<Path>& ignored, Problems& problems) {
    bool has_companions = false;
    for (Service& service : project.services) {
        if (service.companion_of.empty()) continue;
        has_companions = true;
        const auto found =
            std::ranges::find(project.services, service.companion_of, &Service::name);
        const Service* main = found == project.services.end() ? nullptr : &*found;
        if (const char* fault = companion_fault(service, main)) {
            const Value& keys = at(at(project.root, "services"), service.name);
            problems.add(at(keys, "network_mode").mark,
                         ("network_mode: " + shown(service.companion_of)).append(fault));
        } else {
            CompanionCheck{project, service, *main, ignored, problems}.run();
        }
    }
    if (!has_companions || !problems.empty()) return;
    // The dependencies of all containers of a job together may form a new cycle.
    auto pods = assemble_pods(project.services);
    settle_order(pods, {}, problems);
}

}  // namespace shoal::compose
