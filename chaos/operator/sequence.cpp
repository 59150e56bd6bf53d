#include "chaos/operator/sequence.h"

#include "node/base/ascii.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

constexpr std::uint32_t kCountMax = 1'000;  // of CPUs, replicas or tasks

bool has_node(const Sequence& sequence, std::string_view name) {
    return std::ranges::contains(sequence.nodes, name, &Node::name);
}

bool names_node(const Sequence& sequence, std::string_view name) {
    const auto job =
        job_in_name(name, "holder").or_else([&] { return job_in_name(name, "standby"); });
    if (job) return sequence.find(*job) != nullptr;
    return name == "absent" || name == "closed" || name == "target" || has_node(sequence, name);
}

Result<void> check_operand(const Sequence& sequence, const Step& step, Operand operand,
                           const std::string& text) {
    const auto require = [&](bool holds, const char* expected) -> Result<void> {
        if (holds) return {};
        return fail(Errc::Malformed, std::string{"expected "} + expected + ", not '" + text + "'");
    };
    switch (operand) {
        case Operand::None:
            return require(text.empty(), "the end of the step");
        case Operand::Project:
            return require(std::ranges::contains(sequence.services, text, &Service::project),
                           "a project");
        case Operand::Job:
            return require(sequence.find(text) != nullptr, "a job, as PROJECT/SERVICE");
        case Operand::Node:
            return require(names_node(sequence, text),
                           "a node, holder(JOB), standby(JOB), absent, closed or target");
        case Operand::Count:
            return require(parse_number(text).value_or(kCountMax + 1) <= kCountMax,
                           "a number up to 1000");
        case Operand::Edit:
            break;
    }
    const auto edit = parse_edit(text);
    return require(edit && sequence.find(step.subject + "/" + edit->service) != nullptr,
                   "SERVICE:new, SERVICE:bad or SERVICE:cpus=N");
}

std::unexpected<Error> refuse(std::string text) {
    return fail(Errc::Malformed, std::move(text));
}

Result<void> check_options(const Sequence& sequence, const Service& service) {
    if (service.cpus == 0 || std::max({service.cpus, service.replicas, service.tasks}) > kCountMax)
        return refuse("cpus must be at least 1, and cpus, replicas and batch at most 1000");
    if (!service.node.empty() && !has_node(sequence, service.node))
        return refuse("there is no node '" + service.node + "'");
    if (service.start_seconds > 60) return refuse("start must be at most 60s");
    const bool has_volume = !service.volume.empty();
    if (has_volume ? service.replicas != 1 : service.standby != Standby::None)
        return refuse("a standby needs a volume, and a service with a volume has one replica");
    if (service.is_batch()
            ? has_volume || service.hook_seconds != 0 || service.start_seconds != 0 ||
                  service.replicas != 1 || !service.after.empty()
            : service.task_seconds != 0) {
        return refuse(
            "duration needs batch, which excludes volume, hook, start, after and replicas");
    }
    return {};
}

std::string print_service(const Service& service) {
    std::string out = "  " + service.short_name() + " cpus=" + std::to_string(service.cpus);
    const auto add = [&](bool is_set, const char* key, std::string_view value) {
        if (is_set) out.append(" ").append(key).append("=").append(value);
    };
    add(service.replicas != 1, "replicas", std::to_string(service.replicas));
    add(service.priority != 0, "priority", std::to_string(service.priority));
    add(!service.volume.empty(), "volume", service.volume);
    add(service.standby != Standby::None, "standby",
        kStandbyNames.at(static_cast<std::size_t>(service.standby)));
    add(!service.after.empty(), "after", service.after);
    add(service.hook_seconds != 0, "hook", std::to_string(service.hook_seconds) + "s");
    add(service.start_seconds != 0, "start", std::to_string(service.start_seconds) + "s");
    add(service.is_batch(), "batch", std::to_string(service.tasks));
    add(service.is_batch(), "duration",
        service.task_seconds == 0 ? "never" : std::to_string(service.task_seconds) + "s");
    add(!service.node.empty(), "node", service.node);
    return out;
}

}  // namespace

const Service* Sequence::find(std::string_view job) const {
    const auto found = std::ranges::find(services, job, &Service::name);
    return found == services.end() ? nullptr : &*found;
}

std::optional<Edit> parse_edit(std::string_view text) {
    const auto parts = split(text, ':');
    if (parts.size() != 2) return std::nullopt;
    const std::string service{parts[0]};
    if (parts[1] == "new") return Edit{service, Edit::Kind::NewImage};
    if (parts[1] == "bad") return Edit{service, Edit::Kind::BadImage};
    constexpr std::string_view kCpus = "cpus=";
    if (!parts[1].starts_with(kCpus)) return std::nullopt;
    const auto cpus = parse_number<std::uint32_t>(parts[1].substr(kCpus.size())).value_or(0);
    if (cpus == 0 || cpus > kCountMax) return std::nullopt;
    return Edit{service, Edit::Kind::Cpus, cpus};
}

std::optional<std::string> job_in_name(std::string_view name, std::string_view function) {
    if (!name.starts_with(function)) return std::nullopt;
    name.remove_prefix(function.size());
    if (!name.starts_with('(') || !name.ends_with(')')) return std::nullopt;
    return std::string{name.substr(1, name.size() - 2)};
}

Result<void> check_service(const Sequence& sequence, const Service& service) {
    if (auto good = check_options(sequence, service); !good) return good;
    bool has_dependency = service.after.empty();
    for (const Service& other : sequence.services) {
        if (other.name == service.name) break;
        if (other.project() != service.project()) continue;
        if (other.is_batch() != service.is_batch())
            return refuse("a project has either batches or services");
        if (!service.volume.empty() && other.volume == service.volume)
            return refuse("another service mounts the volume '" + service.volume + "'");
        has_dependency = has_dependency || other.short_name() == service.after;
    }
    if (has_dependency) return {};
    return refuse("the project has no earlier service '" + service.after + "'");
}

Result<void> check_step(const Sequence& sequence, const Step& step) {
    const VerbSyntax& syntax = syntax_of(step.verb);
    if ((step.is_detached || !step.via.empty()) && step.verb > Verb::Forget &&
        step.verb != Verb::Shutdown)
        return refuse("only a command takes -d or via");
    if (step.with_volumes && step.verb != Verb::Drain) return refuse("only drain takes --volumes");
    auto out = check_operand(sequence, step, syntax.subject, step.subject);
    if (out && (!step.argument.empty() || syntax.argument == Operand::Count))
        out = check_operand(sequence, step, syntax.argument, step.argument);
    if (out && !step.via.empty()) out = check_operand(sequence, step, Operand::Node, step.via);
    return out;
}

std::string print(const Step& step) {
    std::string out;
    const auto delay = std::to_string(step.delay_seconds.value_or(0)) + "s";
    if (step.phase) {
        out.append("at ").append(kPhaseNames.at(static_cast<std::size_t>(*step.phase)));
        out.append(step.delay_seconds ? " +" + delay : "").append(": ");
    } else if (step.delay_seconds) {
        out = "after " + delay + ": ";
    }
    out.append(syntax_of(step.verb).name);
    for (const auto& word :
         {step.subject, step.argument, std::string{step.with_volumes ? "--volumes" : ""},
          std::string{step.is_detached ? "-d" : ""}, step.via.empty() ? "" : "via=" + step.via}) {
        if (!word.empty()) out.append(" ").append(word);
    }
    return out;
}

std::string print(const Sequence& sequence) {
    std::string out = "seed " + std::to_string(sequence.seed) + "\nnodes";
    for (const Node& node : sequence.nodes) {
        out += " " + node.name + ":" + std::to_string(node.cpus) + (node.is_older ? ":older" : "");
    }
    out += sequence.rebalances ? "\nrebalance on\n" : "\nrebalance off\n";
    std::string project;
    for (const Service& service : sequence.services) {
        if (project != service.project()) out += "project " + service.project() + "\n";
        project = service.project();
        out += print_service(service) + "\n";
    }
    out += "\n";
    for (const Step& step : sequence.steps) {
        out += print(step) + "\n";
    }
    return out;
}

}  // namespace shoal::chaos::ops
