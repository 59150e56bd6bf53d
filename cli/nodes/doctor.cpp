// `shoal doctor`: is this machine fit for shoal, and what would make it so? Needs no agent.
#include "cli/frame/commands.h"
#include "cli/nodes/checks.h"
#include "cli/nodes/docker_settings.h"
#include "cli/nodes/docker_writers.h"
#include "cli/nodes/failover.h"
#include "cli/nodes/network_words.h"
#include "cli/nodes/programs.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/hosts.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <variant>
#include <vector>

namespace shoal::cli {
namespace {

constexpr std::chrono::seconds kDoctorPatience{5};
constexpr const char* kDataDir = "/var/lib/shoal";
constexpr const char* kContainerd = "/run/containerd/containerd.sock";
constexpr std::uint16_t kPort = 7373;

struct DoctorArguments {
    std::string data_dir{};
    bool failover = false;
    std::string node{};
};

// The socket of the agent; empty if SHOAL_ADDR names only agents of other machines.
std::string local_socket(const Client& client) {
    for (const auto& address : client.settings().addresses) {
        if (const auto* found = std::get_if<UnixAddress>(&address)) return found->path;
    }
    return {};
}

// "10.0.0.1:7373" -> 7373
std::optional<std::uint16_t> port_in(std::string_view text) {
    const auto colon = text.rfind(':');
    const auto number =
        parse_number(colon == std::string_view::npos ? text : text.substr(colon + 1));
    if (!number || *number == 0 || *number > 65535) return std::nullopt;
    return static_cast<std::uint16_t>(*number);
}

// What the agent says goes before what its environment would make it.
MachineQuestion question_for(const Context& context, const DoctorArguments& arguments,
                             const Status& status) {
    const auto& world = context.world;
    const auto first = [](std::initializer_list<std::string> choices) {
        return *std::find_if(choices.begin(), choices.end() - 1,
                             [](const std::string& choice) { return !choice.empty(); });
    };
    const auto port = port_in(status.address);
    return {.agent_socket = local_socket(context.client),
            .data_dir = first(
                {arguments.data_dir, status.data_dir, world.variable("SHOAL_DATA_DIR"), kDataDir}),
            .containerd_socket = first({status.containerd_socket, kContainerd}),
            .port = port ? *port : port_in(world.variable("SHOAL_PORT")).value_or(kPort)};
}

View view_of(const Context& context, const std::vector<Check>& checks) {
    View view{Json::array(), {}, {}, {}};
    Table table{{"CHECK", "STATE", "FINDING"}};
    table.wrap_last_column(context.width());
    std::size_t warnings = 0;
    std::size_t failures = 0;
    for (const auto& check : checks) {
        const std::string state{to_string(check.state)};
        view.names.push_back(check.name);
        view.document.push_back({{"check", check.name},
                                 {"state", state},
                                 {"finding", check.finding},
                                 {"fix", check.fix}});
        const bool bad = check.state == Check::State::Failed;
        const bool odd = check.state == Check::State::Warning;
        warnings += odd ? 1 : 0;
        failures += bad ? 1 : 0;
        table.row({{check.name},
                   {state, bad   ? Tone::Bad
                           : odd ? Tone::Warning
                                 : Tone::Good},
                   {check.finding + (check.fix.empty() ? "" : "\nfix: " + check.fix)}});
    }
    view.text =
        context.printed(table) + fmt::format("{}: {} failed, {}\n", counted(checks.size(), "check"),
                                             failures, counted(warnings, "warning"));
    view.quiet = "";
    return view;
}

// The status of this machine's agent. What agents of other machines say does not count here.
Outcome<Status> local_status(Context& context) {
    if (local_socket(context.client).empty()) {
        return failed({Exit::Unreachable,
                       {},
                       "SHOAL_ADDR names no agent of this machine",
                       "unset SHOAL_ADDR, or run the command on that machine"});
    }
    return context.client.call(
        api::kShowStatus,
        {.wanted = "read the status", .timeout = context.flags.timeout.value_or(kDoctorPatience)});
}

// Volumes and images may have disks of their own, which the agent measures.
void add_filling_disks(Context& context, std::vector<Check>& checks) {
    const auto answer = context.client.call(
        api::kShowStats,
        {.query = {.hosts = true}, .timeout = context.flags.timeout.value_or(kDoctorPatience)});
    if (!answer) return;
    for (const auto& host : answer->hosts) {
        for (const auto& disk : host.disks) {
            if (disk.use == "data" || (!disk.low_space && !disk.low_inodes)) continue;
            checks.push_back({disk.use + "-disk", Check::State::Warning,
                              fmt::format("only {} free under {}",
                                          disk.low_space ? human_size(disk.free_bytes)
                                                         : counted(disk.free_inodes, "inode"),
                                          disk.path),
                              "remove files there, or enlarge the disk"});
        }
    }
}

Outcome<Exit> doctor(Context& context, const DoctorArguments& arguments) {
    if (arguments.failover) return forecast_failover(context, arguments.node);
    if (!arguments.node.empty()) {
        return failed({Exit::Usage, "examine " + arguments.node, "only --failover takes a node",
                       "shoal doctor --failover " + arguments.node});
    }
    if (!context.flags.node.empty()) {
        return failed({Exit::Usage, "examine " + context.flags.node,
                       "doctor checks only the machine that it runs on",
                       "log in to that node and run shoal doctor"});
    }
    Patient patient;
    auto status = local_status(context);
    if (status) {
        patient.status = std::move(*status);
    } else {
        patient.silence = status.error();
    }
    patient.question = question_for(context, arguments, patient.status);
    patient.facts = context.world.examine(patient.question);
    auto checks = checks_of(patient);
    const auto programs = program_checks(patient);
    checks.insert(checks.end(), programs.begin(), programs.end());
    const auto ports = published_checks(patient.status);
    checks.insert(checks.end(), ports.begin(), ports.end());
    const auto docker = docker_settings_checks(patient.facts);
    checks.insert(checks.end(), docker.begin(), docker.end());
    if (!patient.silence) {
        const auto writers = docker_writer_checks(context);
        checks.insert(checks.end(), writers.begin(), writers.end());
        add_filling_disks(context, checks);
    }
    print(view_of(context, checks), context.flags.shape, context.world.out);
    const bool sick = std::ranges::any_of(
        checks, [](const Check& check) { return check.state == Check::State::Failed; });
    return sick ? Exit::Failed : Exit::Ok;
}

}  // namespace

void add_doctor_command(Program& program) {
    auto arguments = std::make_shared<DoctorArguments>();
    auto command = program.command(
        program.root(), "doctor", "check that this machine can run shoal, and suggest fixes",
        [arguments](Context& context) { return doctor(context, *arguments); },
        {.needs_node = [arguments] { return arguments->failover; }, .this_machine = true});
    const auto failover = command.add_flag(
        "--failover", arguments->failover,
        "show what would happen if a node of the cluster failed, instead of checking this machine");
    command.add_option("NODE", arguments->node, "node that fails, with --failover (default: each)");
    command
        .add_option("--data-dir", arguments->data_dir,
                    "data directory of the agent (default: the directory that the agent reports)")
        .type_name("DIR")
        .not_with(failover);
}

}  // namespace shoal::cli
