#include "node/compose/project_services.h"

#include "node/compose/fields/mount_sources.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/mounts.h"
#include "node/compose/networks.h"
#include "node/compose/pods.h"
#include "node/compose/size.h"
#include "node/compose/volume_drivers.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

// Returns the service with a placeholder image if another problem explains why it has none.
Member with_image(const Member& service, const Value& services, Problems& problems) {
    const auto& value = service.value;
    const bool misses_it = value.kind == Value::Kind::Map && !is_said(at(value, "image")) &&
                           !is_said(at(value, "build"));
    if (!misses_it || problems.is_full()) return service;
    // An unknown key is reported by find_unhonoured().
    bool told = std::any_of(value.members.begin(), value.members.end(), [&](const auto& one) {
        return find_rule({"services", service.key, one.key}) == nullptr &&
               !suggestion(one.key, {"image"}).empty();
    });
    std::vector<std::string_view> earlier;
    for (const auto& other : services.members) {
        if (other.mark.file < service.mark.file) earlier.push_back(other.key);
    }
    const auto meant = told ? std::string{} : suggestion(service.key, earlier);
    if (!meant.empty()) {
        problems.add(service.mark, "service " + shown(service.key) +
                                       " has no 'image', and no earlier file defines the service" +
                                       meant);
        told = true;
    }
    auto out = service;
    if (told) {
        std::erase_if(out.value.members, [](const Member& one) { return one.key == "image"; });
        out.value.members.push_back(
            {"image", service.mark, {Value::Kind::Text, service.mark, "missing"}});
    }
    return out;
}

std::set<std::string> wanted_profiles(const ServiceInputs& inputs, const Value& root) {
    auto out = inputs.source.profiles;
    for (const auto& name : inputs.source.services) {
        for (const auto& profile : at(at(at(root, "services"), name), "profiles").items) {
            out.insert(profile.text);
        }
    }
    const auto found = inputs.variables.find("COMPOSE_PROFILES");
    std::string_view rest =
        found == inputs.variables.end() ? std::string_view{} : std::string_view{found->second};
    while (!rest.empty()) {
        const auto comma = rest.find(',');
        out.emplace(rest.substr(0, comma));
        rest = comma == std::string_view::npos ? std::string_view{} : rest.substr(comma + 1);
    }
    return out;
}

bool is_wanted(const Service& service, const std::set<std::string>& profiles) {
    const auto& own = service.profiles;
    return own.empty() || profiles.contains("*") ||
           std::any_of(own.begin(), own.end(),
                       [&](const std::string& one) { return profiles.contains(one); });
}

// The services that verify an enabled service. They are needed whatever their own profiles are.
std::set<std::string> verifying_services(const Value& services,
                                         const std::set<std::string>& profiles) {
    std::set<std::string> out;
    for (const auto& member : services.members) {
        const Value& verify = at(at(member.value, "x-shoal"), "verify");
        if (!is_said(verify)) continue;
        Problems reported_later;
        Service service;
        service.profiles = read_texts(at(member.value, "profiles"), "profiles", reported_later);
        if (is_wanted(service, profiles)) out.insert(verify.text);
    }
    return out;
}

void check_reference(const Value& root, std::string_view group, const std::string& name, Mark mark,
                     Problems& problems) {
    if (group == "networks" && name == "default") return;
    const auto* declared = root.find(group);
    if (declared != nullptr && declared->find(name) != nullptr) return;
    problems.add(mark, shown(name) + " is not defined; declare it under the top-level '" +
                           std::string{group} + "'");
}

// Checks each name in a list or a map against the top-level key `group`.
void check_listed_references(const Value& root, std::string_view group, const Value& named,
                             Problems& problems) {
    for (const auto& item : named.items) {
        const auto* source = item.kind == Value::Kind::Map ? item.find("source") : &item;
        if (source != nullptr && source->is_scalar()) {
            check_reference(root, group, source->text, source->mark, problems);
        }
    }
    for (const auto& member : named.members) {
        check_reference(root, group, member.key, member.mark, problems);
    }
}

// Everything that a service refers to must be defined in the file.
void check_references(const Value& root, const Member& service, Problems& problems) {
    for (const auto* key : {"networks", "secrets", "configs", "depends_on"}) {
        const auto* named = service.value.find(key);
        if (named == nullptr) continue;
        const std::string_view group = std::string_view{key} == "depends_on" ? "services" : key;
        check_listed_references(root, group, *named, problems);
    }
    if (const auto* links = service.value.find("links")) {
        for (const auto& item : links->items) {
            check_reference(root, "services", item.text.substr(0, item.text.find(':')), item.mark,
                            problems);
        }
    }
}

class ServiceListReader {
public:
    ServiceListReader(const ServiceInputs& inputs, Project& project, Problems& problems)
        : inputs_(inputs), out_(project), problems_(problems) {}

    void read(const Value& services) {
        const auto profiles = wanted_profiles(inputs_, out_.root);
        const auto verifying = verifying_services(services, profiles);
        std::set<std::string> disabled;
        const auto places = written_places(out_.root, inputs_.source.read);
        std::vector<Problem> remarks;
        for (const auto& written : services.members) {
            const auto member = with_image(written, services, problems_);
            const auto own = inputs_.own_variables.find(member.key);
            const Surroundings around{
                own == inputs_.own_variables.end() ? inputs_.variables : *own->second,
                inputs_.source.read,
                inputs_.source.status,
                inputs_.source.list,
                inputs_.source.directory,
                out_.name,
                out_.root,
                places,
                inputs_.source.ignored};
            auto service = read_service(member, around, problems_, remarks);
            note_volume_users(service);
            check_references(out_.root, member, problems_);
            if (!is_wanted(service, profiles)) disabled.insert(service.name);
            if (!disabled.contains(service.name) || verifying.contains(service.name)) {
                check_job_name(service);
                check_size(service, problems_);
                std::move(service.findings.begin(), service.findings.end(),
                          std::back_inserter(out_.findings));
                out_.services.push_back(std::move(service));
                std::move(remarks.begin(), remarks.end(), std::back_inserter(out_.remarks));
            } else {
                out_.inactive.push_back(member.key);
            }
            remarks.clear();
        }
        const auto volumes = judge_volumes(out_.root, inputs_.source.ignored);
        out_.findings.insert(out_.findings.end(), volumes.begin(), volumes.end());
        join_networks(out_, problems_);
        share_volumes();
        settle_order(out_.services, {out_.inactive.begin(), out_.inactive.end()}, problems_);
        settle_hooks(out_, inputs_.source.services, disabled, problems_);
        std::erase_if(out_.findings, [&](const Finding& finding) {
            return is_of_a_service(finding) && std::find(out_.inactive.begin(), out_.inactive.end(),
                                                         finding.path[1]) != out_.inactive.end();
        });
    }

private:
    void note_volume_users(const Service& service) {
        for (const auto& mount : service.job.container.mounts) {
            if (mount.kind == job::MountKind::Volume) {
                users_[mount.source][pod_name(service)] |= service.job.global;
            }
        }
    }

    void share_volumes() {
        for (auto& service : out_.services) {
            for (auto& mount : service.job.container.mounts) {
                if (mount.kind == job::MountKind::Volume) share_volume(service, mount);
            }
        }
    }

    // A volume that several services name is one for all of them. Otherwise each replica has its
    // own, and global services share that of their node, since their slots have the same number.
    void share_volume(const Service& service, job::Mount& mount) {
        const auto& job = service.job;
        const auto& users = users_[mount.source];
        const bool per_node =
            std::all_of(users.begin(), users.end(), [](const auto& user) { return user.second; });
        if (service.replica_volumes.contains(mount.source)) return;
        mount.shared = mount.shared || mount.external || (users.size() > 1 && !per_node);
        const auto who = "services." + service.name + ": ";
        const auto what = " has a volume " + shown(mount.source) + " of its own";
        const bool is_separate = service.separate_volumes.contains(mount.source);
        if (is_separate && mount.shared) {
            problems_.add(service.mark, who + "the volume " + shown(mount.source) +
                                            " has 'shared: false', but a volume that is external "
                                            "or used by several services is always shared");
        } else if (job.global && mount.shared) {
            problems_.add(service.mark,
                          (who + "the service is global, so each node")
                              .append(what)
                              .append(", but a volume that is shared, external or used "
                                      "by a replicated service exists on one node only"));
        } else if (job.global) {
            out_.remarks.push_back({service.mark, who + "each node" + what});
        } else if (!mount.shared && !is_separate && job.replicas > 1) {
            out_.remarks.push_back(
                {service.mark,
                 who + "each of its " + std::to_string(job.replicas) + " replicas" + what});
        }
    }

    // Two services may differ in capitals alone; their jobs cannot.
    void check_job_name(const Service& service) {
        const auto job = job_name(out_.name, service.name);
        const auto [first, fresh] = jobs_.emplace(job, service.name);
        if (!fresh) {
            problems_.add(service.mark, "services " + shown(first->second) + " and " +
                                            shown(service.name) + " map to the same job, " +
                                            shown(job) +
                                            "; job names have no uppercase letters or dots");
        }
    }

    const ServiceInputs& inputs_;
    Project& out_;
    Problems& problems_;
    std::map<std::string, std::string> jobs_{};  // name of a job to its service's
    // Volumes to the services that mount them, whether a profile wants these or not: what a volume
    // is does not change with the profiles. True for a global service.
    std::map<std::string, std::map<std::string, bool>> users_{};
};

}  // namespace

void read_services(const ServiceInputs& inputs, Project& project, Problems& problems) {
    const auto* services = project.root.find("services");
    if (services == nullptr || services->kind != Value::Kind::Map || services->members.empty()) {
        problems.add(services == nullptr ? Mark{} : services->mark,
                     "'services' is missing or is not a map; expected NAME: {image: ...}");
        return;
    }
    ServiceListReader{inputs, project, problems}.read(*services);
}

}  // namespace shoal::compose
