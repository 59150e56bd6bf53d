#include "node/compose/order.h"

#include "node/compose/service.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

using Condition = job::After::Condition;

constexpr std::array<std::pair<std::string_view, Condition>, 3> kConditions{
    {{"service_started", Condition::Started},
     {"service_healthy", Condition::Healthy},
     {"service_completed_successfully", Condition::Complete}}};

std::string all_conditions() {
    std::string out;
    for (const auto& [word, meaning] : kConditions) {
        out += (out.empty() ? "" : ", ") + std::string{word};
    }
    return out;
}

void read_long(const Value& value, Dependency& out, Problems& problems) {
    if (value.kind == Value::Kind::Null) return;
    if (value.kind != Value::Kind::Map) {
        problems.unfit(value, "depends_on." + out.service, "a map with a 'condition'");
        return;
    }
    if (const auto* condition = value.find("condition")) {
        out.condition = condition->text;
        // A merge of files writes out the short form, with the position of the name.
        out.states_condition = condition->mark != value.mark;
        if (!condition->is_scalar() || !condition_of(out.condition)) {
            problems.unfit(*condition, "condition", "one of " + all_conditions());
        }
    }
    if (const auto* required = value.find("required")) {
        out.required = read_truth(*required, "required", problems).value_or(true);
    }
}

using ByName = std::map<std::string, std::size_t>;

ByName by_name(const std::vector<Service>& services) {
    ByName out;
    for (std::size_t i = 0; i < services.size(); ++i) {
        out[services[i].name] = i;
    }
    return out;
}

// Places of services, each behind those it depends on; what is missing waits in a circle, or for
// one.
std::vector<std::size_t> sorted(const std::vector<Service>& services, const ByName& names) {
    std::vector<std::size_t> waits_for(services.size());
    std::vector<std::vector<std::size_t>> dependents(services.size());
    for (std::size_t i = 0; i < services.size(); ++i) {
        for (const auto& dependency : services[i].after) {
            const auto other = names.find(dependency.service);
            if (other == names.end()) continue;
            ++waits_for[i];
            dependents[other->second].push_back(i);
        }
    }
    std::set<std::size_t> free;
    for (std::size_t i = 0; i < services.size(); ++i) {
        if (waits_for[i] == 0) free.insert(i);
    }
    std::vector<std::size_t> out;
    while (!free.empty()) {
        const auto next = *free.begin();
        free.erase(free.begin());
        out.push_back(next);
        for (const auto dependent : dependents[next]) {
            if (--waits_for[dependent] == 0) free.insert(dependent);
        }
    }
    return out;
}

// Returns the part of a cycle's description that explains which companions cause this dependency.
std::string companions_behind(const Service& service, const Dependency& dependency) {
    const auto runs_in = [](const std::string& companion, const std::string& main) {
        return companion.empty() ? std::string{}
                                 : shown(companion) + " runs in the replicas of " + shown(main);
    };
    const auto own = runs_in(dependency.of_companion, service.name);
    const auto awaited = runs_in(dependency.on_companion, dependency.service);
    std::string out;
    if (!own.empty()) out += "; " + own + ", which wait for its dependencies";
    if (!awaited.empty()) out += "; " + awaited + ", which are awaited in its place";
    return out;
}

// Walks among those that wait until it meets itself; says so where the circle closes.
void complain_of_circle(const std::vector<Service>& services, const ByName& names,
                        std::set<std::size_t>& stuck, Problems& problems) {
    std::vector<std::size_t> way{*stuck.begin()};
    std::map<std::size_t, const Dependency*> steps;
    for (;;) {
        const Dependency* step = nullptr;
        for (const auto& dependency : services[way.back()].after) {
            const auto other = names.find(dependency.service);
            if (other != names.end() && stuck.contains(other->second)) step = &dependency;
        }
        if (step == nullptr) break;  // It waits for a circle that was told of.
        steps[way.back()] = step;
        const auto next = names.at(step->service);
        const auto from = std::find(way.begin(), way.end(), next);
        if (from == way.end()) {
            way.push_back(next);
            continue;
        }
        std::string circle;
        std::string companions;
        for (auto at = from; at != way.end(); ++at) {
            circle += shown(services[*at].name) + " -> ";
            companions += companions_behind(services[*at], *steps.at(*at));
        }
        problems.add(step->mark, "depends_on: dependency cycle: " + circle + shown(step->service) +
                                     companions + "; remove one of these dependencies");
        break;
    }
    for (const auto one : way) {
        stuck.erase(one);
    }
}

void check_circles(const std::vector<Service>& services, const ByName& names, Problems& problems) {
    std::set<std::size_t> stuck;
    for (std::size_t i = 0; i < services.size(); ++i) {
        stuck.insert(stuck.end(), i);
    }
    for (const auto one : sorted(services, names)) {
        stuck.erase(one);
    }
    while (!stuck.empty()) {
        complain_of_circle(services, names, stuck, problems);
    }
}

}  // namespace

std::optional<Condition> condition_of(std::string_view condition) {
    for (const auto& [word, meaning] : kConditions) {
        if (condition == word) return meaning;
    }
    return std::nullopt;
}

std::vector<Dependency> read_dependencies(const Value& value, const Value& links,
                                          Problems& problems) {
    std::vector<Dependency> out;
    const auto is_named = [&](const std::string& service) {
        return std::any_of(out.begin(), out.end(),
                           [&](const Dependency& one) { return one.service == service; });
    };
    if (value.is_scalar() && value.kind != Value::Kind::Null) {
        problems.unfit(value, "depends_on", "a list of services, or a map of them");
    }
    for (const auto& item : value.items) {
        auto name = read_text(item, "depends_on", problems);
        if (!name || is_named(*name)) continue;  // Twice is once.
        out.push_back({.service = std::move(*name), .mark = item.mark});
    }
    for (const auto& member : value.members) {
        out.push_back({.service = member.key, .mark = member.mark});
        read_long(member.value, out.back(), problems);
    }
    for (const auto& link : links.items) {
        auto name = link.text.substr(0, link.text.find(':'));
        if (name.empty() || is_named(name)) continue;
        out.push_back({.service = std::move(name), .mark = link.mark, .from_links = true});
    }
    return out;
}

void settle_order(std::vector<Service>& services, const std::set<std::string>& inactive,
                  Problems& problems) {
    for (auto& service : services) {
        std::erase_if(service.after, [&](const Dependency& dependency) {
            if (!inactive.contains(dependency.service)) return false;
            if (dependency.required && !dependency.from_links) {
                problems.add(dependency.mark,
                             "depends_on: " + shown(dependency.service) +
                                 " does not run because none of its profiles is enabled; use "
                                 "--profile, or set 'required: false'");
            }
            return true;
        });
    }
    const auto names = by_name(services);
    check_circles(services, names, problems);
    // A step of a chain is done when it has succeeded, and not when it has started.
    for (auto& service : services) {
        for (auto& dependency : service.after) {
            const auto other = names.find(dependency.service);
            if (!dependency.states_condition && !dependency.from_links && other != names.end() &&
                job::has_trigger(services[other->second].job)) {
                dependency.condition = "service_completed_successfully";
            }
        }
    }
    for (const auto& service : services) {
        for (const auto& dependency : service.after) {
            const auto other = names.find(dependency.service);
            if (other == names.end() ||
                services[other->second].job.restart != job::RestartPolicy::Always)
                continue;
            if (condition_of(dependency.condition) != Condition::Complete) continue;
            problems.add(dependency.mark, "depends_on: " + shown(dependency.service) +
                                              " never completes because it is always restarted; "
                                              "set its 'restart' to no or on-failure");
        }
    }
}

std::vector<const Service*> in_order(const std::vector<Service>& services) {
    std::vector<const Service*> out;
    for (const auto one : sorted(services, by_name(services))) {
        out.push_back(&services[one]);
    }
    return out;
}

}  // namespace shoal::compose
