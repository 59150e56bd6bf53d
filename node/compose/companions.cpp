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

class CompanionCheck {
public:
    CompanionCheck(Project& project, const Service& companion, const Service& main,
                   Problems& problems)
        : project_(project),
          companion_(companion),
          main_(main),
          keys_(at(at(project.root, "services"), companion.name)),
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
        check_restart();
        check_dependencies();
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

    void check_restart() {
        if (companion_.job.restart == main_.job.restart) return;
        const std::string advice =
            "both need the same restart policy; for a one-time command, use a 'pre_start' hook";
        if (report("deploy.restart_policy", advice) || report("restart", advice)) return;
        project_.remarks.push_back(
            {companion_.mark,
             path_in_file(companion_) + ": it has the restart policy of " + shown(main_.name)});
    }

    void check_dependencies() {
        for (const Dependency& dependency : companion_.after) {
            const auto other =
                std::ranges::find(project_.services, dependency.service, &Service::name);
            if (other == project_.services.end() || pod_name(*other) != main_.name ||
                condition_of(dependency.condition) == job::After::Condition::Started) {
                continue;
            }
            add_finding({"services", companion_.name, "depends_on", other->name, "condition"},
                        dependency.mark,
                        "it starts right after the containers before it, so use service_started",
                        Treatment::Refused);
        }
        const auto wait = std::ranges::find(main_.after, companion_.name, &Dependency::service);
        if (wait == main_.after.end()) return;
        problems_.add(wait->mark, "depends_on: " + shown(companion_.name) +
                                      " uses the network of " + shown(main_.name) +
                                      ", so it starts later; remove this dependency");
    }

    Project& project_;
    const Service& companion_;
    const Service& main_;
    const Value& keys_;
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

void check_companions(Project& project, Problems& problems) {
    bool has_companions = false;
    for (const Service& service : project.services) {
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
            CompanionCheck{project, service, *main, problems}.run();
        }
    }
    if (!has_companions || !problems.empty()) return;
    // The dependencies of all containers of a job together may form a new cycle.
    auto pods = assemble_pods(project.services);
    settle_order(pods, {}, problems);
}

}  // namespace shoal::compose
