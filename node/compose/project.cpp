#include "node/compose/project.h"

#include "node/base/ascii.h"
#include "node/compose/batch.h"
#include "node/compose/files.h"
#include "node/compose/first_release.h"
#include "node/compose/hook_jobs.h"
#include "node/compose/model.h"
#include "node/compose/mount_sources.h"
#include "node/compose/mounts.h"
#include "node/compose/networks.h"
#include "node/compose/remarks.h"
#include "node/compose/restart.h"
#include "node/compose/schema.h"
#include "node/compose/size.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::size_t kNameMax = 63;
constexpr const char* kNameRule =
    "1 to 63 lower-case letters, digits, '_' and '-', beginning with a letter or digit";

bool is_alphanumeric(char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

bool is_project_name(const std::string& name) {
    return !name.empty() && name.size() <= kNameMax && is_alphanumeric(name.front()) &&
           std::all_of(name.begin(), name.end(),
                       [](char c) { return is_alphanumeric(c) || c == '_' || c == '-'; });
}

// What Docker Compose makes of a folder's name, or of the file's `name`.
std::string normalized_name(const std::string& name) {
    std::string out;
    for (const char low : lower(name)) {
        const bool fits = is_alphanumeric(low) || (!out.empty() && (low == '_' || low == '-'));
        if (fits) out += low;
    }
    return out;
}

class Loading {
public:
    explicit Loading(const Source& source, std::vector<Path> as_before = {})
        : source_(source),
          as_before_(std::move(as_before)),
          documents_(source.read, source.beside, problems_, out_.remarks) {}

    tl::expected<Project, std::vector<Problem>> project() {
        if (!read_root() || !resolve_name()) return failed();
        const auto unhonoured = find_unhonoured(out_.root, problems_);
        out_.findings.insert(out_.findings.end(), unhonoured.begin(), unhonoured.end());
        judge_external_files(out_.root, source_.ignored, out_.findings);
        job_entries_ = move_jobs_to_services(out_.root, problems_);
        read_services();
        check_batches(out_, problems_);
        revert_first_release_keys(out_, as_before_);
        leave_out_apparmor_profiles(out_, source_.ignored);
        if (problems_.empty()) {
            if (auto problem = hold_against_schema(out_.root)) problems_.add(std::move(*problem));
        }
        if (!problems_.empty()) return failed();
        imply_restart(out_);
        add_remarks(out_);
        name_job_entries(job_entries_, out_);
        sort_by_place(out_.remarks);
        // What several services extend is read for each of them.
        const auto twice = std::unique(out_.remarks.begin(), out_.remarks.end());
        out_.remarks.erase(twice, out_.remarks.end());
        name_files();
        return std::move(out_);
    }

    tl::expected<Named, std::vector<Problem>> name() {
        if (!read_variables()) return failed();
        out_.root = Value{Value::Kind::Map, {}};
        for (const auto& file : files()) {
            const auto roots = documents_.parse(file.name, file.text);
            if (roots.empty()) return failed();
            // Only `name` is read: the rest of the file may need variables that nobody has set for
            // this command.
            for (const auto& root : roots) {
                auto name = at(root, "name");
                if (!is_said(name)) continue;
                if (!documents_.interpolate(name, variables_)) return failed();
                out_.root.members = {{"name", name.mark, name}};
            }
        }
        if (!resolve_name()) return failed();
        return Named{out_.name, out_.named_by};
    }

private:
    tl::unexpected<std::vector<Problem>> failed() {
        auto problems = problems_.take();
        name_job_entries(job_entries_, problems);
        for (auto& problem : problems) {
            problem.file = documents_.name_of(problem.mark);
        }
        return tl::unexpected<std::vector<Problem>>{std::move(problems)};
    }

    // Marks have numbers for files; who prints them has not.
    void name_files() {
        const auto name = [this](auto& list) {
            for (auto& one : list) {
                one.file = documents_.name_of(one.mark);
            }
        };
        name(out_.remarks);
        name(out_.findings);
        for (auto& service : out_.services) {
            name(service.privileges);
        }
        out_.files = documents_.names();
    }

    [[nodiscard]] std::vector<NamedText> files() const {
        std::vector<NamedText> out{{source_.name, source_.text}};
        out.insert(out.end(), source_.overrides.begin(), source_.overrides.end());
        return out;
    }

    bool read_root() {
        if (!read_variables()) return false;
        const auto filter = [this](Value& root) {
            remove_first_release_keys(root, as_before_, out_.findings);
        };
        auto model = read_model(files(), variables_, documents_, problems_, out_.remarks, filter);
        if (!model) return false;
        out_.root = std::move(model->root);
        own_variables_ = std::move(model->variables);
        return true;
    }

    bool read_variables() {
        VariableFiles files{.paths = source_.env_files};
        if (files.paths.empty()) {
            // Missing is fine, and so is a folder of that name.
            files = {.paths = {".env"}, .required = false};
        }
        variables_ = documents_.with_variables(source_.environment, files);
        return problems_.empty();
    }

    bool resolve_name() {
        const auto* member = out_.root.find("name");
        const auto variable = variables_.find("COMPOSE_PROJECT_NAME");
        out_.named_by = NamedBy::Person;
        if (!source_.project.empty()) {
            return take_name(source_.project, {}, "-p");
        }
        if (variable != variables_.end() && !variable->second.empty()) {
            return take_name(variable->second, {}, "COMPOSE_PROJECT_NAME");
        }
        if (member != nullptr && is_said(*member) && !is_empty_text(*member)) {
            out_.named_by = NamedBy::File;
            const auto name = read_text(*member, "name", problems_);
            if (!name) return false;
            const auto normalized = normalized_name(*name);
            return take_name(normalized.empty() ? *name : normalized, member->mark, "name");
        }
        out_.named_by = NamedBy::Folder;
        const auto name = normalized_name(source_.folder).substr(0, kNameMax);
        if (!name.empty()) return take_name(name, {}, "the directory");
        problems_.add({},
                      "the project has no name, and none can be derived from the directory name " +
                          shown(source_.folder) + "; set 'name:' or use -p NAME");
        return false;
    }

    bool take_name(const std::string& name, Mark mark, const std::string& who) {
        out_.name = name;
        if (is_project_name(name)) return true;
        problems_.add(
            mark, who + ": " + shown(name) + " is not a valid project name; expected " + kNameRule);
        return false;
    }

    void read_services() {
        const auto* services = out_.root.find("services");
        if (services == nullptr || services->kind != Value::Kind::Map ||
            services->members.empty()) {
            problems_.add(services == nullptr ? Mark{} : services->mark,
                          "'services' is missing or is not a map; expected NAME: {image: ...}");
            return;
        }
        const auto profiles = wanted_profiles();
        const auto verifying = verifying_services(*services, profiles);
        std::set<std::string> disabled;
        const auto places = written_places(out_.root, source_.read);
        std::vector<Problem> remarks;
        for (const auto& written : services->members) {
            const auto member = with_image(written, *services);
            const auto own = own_variables_.find(member.key);
            const Surroundings around{own == own_variables_.end() ? variables_ : *own->second,
                                      source_.read,
                                      source_.status,
                                      source_.list,
                                      source_.directory,
                                      out_.name,
                                      out_.root,
                                      places,
                                      source_.ignored,
                                      as_before_};
            auto service = read_service(member, around, problems_, remarks);
            for (const auto& mount : service.job.container.mounts) {
                if (mount.kind == job::MountKind::Volume) {
                    users_[mount.source][service.name] = service.job.global;
                }
            }
            check_references(member);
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
        const auto volumes = judge_volumes(out_.root);
        out_.findings.insert(out_.findings.end(), volumes.begin(), volumes.end());
        join_networks(out_, problems_);
        share_volumes();
        settle_order(out_.services, {out_.inactive.begin(), out_.inactive.end()}, problems_);
        settle_hooks(out_, source_.services, disabled, problems_);
        std::erase_if(out_.findings, [&](const Finding& finding) {
            return is_of_a_service(finding) && std::find(out_.inactive.begin(), out_.inactive.end(),
                                                         finding.path[1]) != out_.inactive.end();
        });
    }

    // The service, with some image if it has none for a reason that is told: that it has none is
    // then no news.
    Member with_image(const Member& service, const Value& services) {
        const auto& value = service.value;
        const bool misses_it = value.kind == Value::Kind::Map && !is_said(at(value, "image")) &&
                               !is_said(at(value, "build"));
        if (!misses_it || problems_.is_full()) return service;
        // An unknown key is complained of by whoever looks at keys.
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
            problems_.add(service.mark,
                          "service " + shown(service.key) +
                              " has no 'image', and no earlier file defines the service" + meant);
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

    // A volume that several services name is one for all of them. Otherwise each replica has its
    // own, and global services share that of their node, since their slots have the same number.
    void share_volumes() {
        for (auto& service : out_.services) {
            const auto& job = service.job;
            for (auto& mount : service.job.container.mounts) {
                if (mount.kind != job::MountKind::Volume) continue;
                const auto& users = users_[mount.source];
                const bool per_node = std::all_of(users.begin(), users.end(),
                                                  [](const auto& user) { return user.second; });
                if (service.replica_volumes.contains(mount.source)) continue;
                mount.shared = mount.external || (users.size() > 1 && !per_node);
                const auto who = "services." + service.name + ": ";
                const auto what = " has a volume " + shown(mount.source) + " of its own";
                if (job.global && mount.shared) {
                    problems_.add(service.mark,
                                  (who + "the service is global, so each node")
                                      .append(what)
                                      .append(", but a volume that is external or used by a "
                                              "replicated service exists on one node only"));
                } else if (job.global) {
                    out_.remarks.push_back({service.mark, who + "each node" + what});
                } else if (!mount.shared && job.replicas > 1) {
                    out_.remarks.push_back(
                        {service.mark,
                         who + "each of its " + std::to_string(job.replicas) + " replicas" + what});
                }
            }
        }
    }

    std::set<std::string> wanted_profiles() const {
        auto out = source_.profiles;
        for (const auto& name : source_.services) {
            for (const auto& profile : at(at(at(out_.root, "services"), name), "profiles").items) {
                out.insert(profile.text);
            }
        }
        const auto found = variables_.find("COMPOSE_PROFILES");
        std::string_view rest =
            found == variables_.end() ? std::string_view{} : std::string_view{found->second};
        while (!rest.empty()) {
            const auto comma = rest.find(',');
            out.emplace(rest.substr(0, comma));
            rest = comma == std::string_view::npos ? std::string_view{} : rest.substr(comma + 1);
        }
        return out;
    }

    static bool is_wanted(const Service& service, const std::set<std::string>& profiles) {
        const auto& own = service.profiles;
        return own.empty() || profiles.contains("*") ||
               std::any_of(own.begin(), own.end(),
                           [&](const std::string& one) { return profiles.contains(one); });
    }

    // The services that verify an enabled service. They are needed whatever their own profiles are.
    static std::set<std::string> verifying_services(const Value& services,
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

    // What a service names must stand in the file.
    void check_references(const Member& service) {
        for (const auto* key : {"networks", "secrets", "configs", "depends_on"}) {
            const auto* named = service.value.find(key);
            if (named == nullptr) continue;
            const std::string_view group = std::string_view{key} == "depends_on" ? "services" : key;
            for (const auto& item : named->items) {
                const auto* source = item.kind == Value::Kind::Map ? item.find("source") : &item;
                if (source != nullptr && source->is_scalar()) {
                    check_reference(group, source->text, source->mark);
                }
            }
            for (const auto& member : named->members) {
                check_reference(group, member.key, member.mark);
            }
        }
        if (const auto* links = service.value.find("links")) {
            for (const auto& item : links->items)
                check_reference("services", item.text.substr(0, item.text.find(':')), item.mark);
        }
    }

    void check_reference(std::string_view group, const std::string& name, Mark mark) {
        if (group == "networks" && name == "default") return;
        const auto* declared = out_.root.find(group);
        if (declared != nullptr && declared->find(name) != nullptr) return;
        problems_.add(mark, shown(name) + " is not defined; declare it under the top-level '" +
                                std::string{group} + "'");
    }

    const Source& source_;
    std::vector<Path> as_before_;  // see first_release_paths()
    Project out_{};
    Problems problems_{};
    Documents documents_;
    Variables variables_{};
    std::set<std::string> job_entries_{};  // the names under the top-level `jobs`
    std::map<std::string, std::shared_ptr<const Variables>> own_variables_{};  // of services
    std::map<std::string, std::string> jobs_{};  // name of a job to its service's
    // Volumes to the services that mount them, whether a profile wants these or not: what a volume
    // is does not change with the profiles. True for a global service.
    std::map<std::string, std::map<std::string, bool>> users_{};
};

}  // namespace

tl::expected<Project, std::vector<Problem>> load(const Source& source) {
    auto project = Loading{source}.project();
    std::vector<Path> as_before;
    const auto load_again = [&](const Project* known) {
        const auto more = first_release_paths(source.ignored, known);
        if (more.empty()) return;
        as_before.insert(as_before.end(), more.begin(), more.end());
        project = Loading{source, as_before}.project();
    };
    if (!project) load_again(nullptr);
    if (project) load_again(&*project);
    return project;
}

tl::expected<Named, std::vector<Problem>> load_name(const Source& source) {
    return Loading{source}.name();
}

std::string job_name(const std::string& project, const std::string& service) {
    auto out = lower(project + "/" + service);
    std::replace(out.begin(), out.end(), '.', '-');
    return out;
}

}  // namespace shoal::compose
