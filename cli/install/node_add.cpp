// `shoal node add USER@HOST...`: installs shoal over SSH, and joins the machines to the cluster.
#include "cli/frame/commands.h"
#include "cli/install/package_source.h"
#include "cli/nodes/network_words.h"
#include "cli/nodes/reachability.h"
#include "cli/nodes/token.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace shoal::cli {
namespace {

constexpr std::int64_t kNewHostSkewSeconds = 30;
constexpr std::int64_t kNewHostTokenMs = 600'000;
constexpr std::chrono::milliseconds kNewLinksWait{30'000};
constexpr const char* kOpenPortsHint =
    "allow 7373/tcp, 7373/udp, 7374/udp and pings between the nodes, and repeat this command";

struct NodeAddArguments {
    std::vector<std::string> hosts{};
    std::string from{};
    std::string name{};
    std::string advertise{};
    std::vector<std::string> labels{};
};

struct NewLinks {
    std::vector<std::string> faults{};
    std::vector<std::string> warnings{};
};

// Faults between other nodes do not concern the new one.
NewLinks judge_new_links(const Links& links, const std::string& id) {
    const auto node = std::ranges::find(links.nodes(), id, &Links::Node::id);
    if (node == links.nodes().end()) return {.faults = {"the other nodes do not list it"}};
    NewLinks out;
    auto faults = links.troubles();
    faults.append_range(tunnel_troubles(links));
    for (const auto& fault : faults) {
        if (fault.from == node->name || fault.to == node->name) out.faults.push_back(fault.text);
    }
    for (const auto& other : links.nodes()) {
        if (other.id == id || !other.silence.empty()) continue;
        const auto& link = link_between(*node, other);
        const auto detail = link.answer.empty() ? "not probed yet" : link.way_detail;
        if (!detail.empty())
            out.warnings.push_back(fmt::format("{} to {}: {}", node->name, other.name, detail));
    }
    return out;
}

// The steps for one machine. Each is safe to repeat.
struct NodeAddition {
    Context& context;
    const NodeAddArguments& arguments;
    const Status& cluster;
    PackageSource& source;
    HostShell shell;

    void report(const std::string& text) { print_host_progress(context, shell.name(), text); }

    // Whatever such a step prints is a warning.
    Outcome<void> run_step(const std::string& text, const std::vector<std::string>& step) {
        report(text);
        const auto output = shell.run(step);
        if (!output) return failed(output.error());
        for (const auto line : split(*output, '\n')) {
            if (!line.empty()) warn(context, shell.name() + ": " + printable(line));
        }
        return {};
    }

    Outcome<void> check_clock() {
        const auto time = shell.run({"date", "+%s"});
        if (!time) return failed(time.error());
        const auto skew = std::abs(parse_number<std::uint32_t>(*time).value_or(0) -
                                   context.world.wall().ms / 1000);
        if (skew <= kNewHostSkewSeconds) return {};
        return failed({Exit::Failed,
                       {},
                       fmt::format("its clock differs from this machine's by {} seconds", skew),
                       "sudo timedatectl set-ntp true, on both machines"});
    }

    Outcome<void> install() {
        report("uploading and verifying the package");
        const auto package = source.upload(shell);
        if (!package) return failed(package.error());
        if (package->version != cluster.version) {
            return failed({Exit::Conflict,
                           {},
                           fmt::format("{} has version {}, but {} runs {}", arguments.from,
                                       package->version, cluster.node, cluster.version),
                           "--from with the cluster's release, or shoal cluster upgrade first"});
        }
        if (package->is_running) return run_step("shoal is installed already", {"step_discard"});
        return run_step("installing shoal " + package->version, {"step_install"});
    }

    Outcome<void> configure(const std::string& state) {
        std::vector<std::string> step{"step_configure", state};
        if (!arguments.name.empty()) step.push_back("name: " + dump(arguments.name));
        if (!arguments.advertise.empty()) step.push_back("advertise: " + dump(arguments.advertise));
        if (!arguments.labels.empty()) step.push_back("label: " + dump(arguments.labels));
        if (step.size() == 2) return {};
        return run_step("configuring the agent", step);
    }

    // Clones of a machine have the same host name.
    Outcome<void> check_name() {
        const auto host = shell.status();
        if (!host) return failed(host.error());
        const auto nodes = fetch_nodes(context.client);
        if (!nodes) return failed(nodes.error());
        const auto has_name = [&](const ClusterNode& one) {
            return one.name == host->node && api::is_present(one.standing);
        };
        if (std::ranges::none_of(*nodes, has_name)) return {};
        return failed({Exit::Conflict, {}, "another node is named " + host->node, "--name NAME"});
    }

    Outcome<void> join_through(const api::JoinSecret& secret) {
        auto joined = run_step("joining through " + secret.address,
                               {"step_join", secret.address, secret.token});
        if (!joined && joined.error().hint.empty()) {
            joined.error().hint = fmt::format(
                "{}; if its address is wrong, add --advertise ADDRESS, which replaces the one "
                "kept in its /etc/shoal/agent.yaml",
                kOpenPortsHint);
        }
        return joined;
    }

    Outcome<void> join_with_token() {
        if (cluster.trust != "members") {
            const auto shared = ask_token(context);
            return shared ? join_through(*shared) : failed(shared.error());
        }
        const auto token = context.client.call(
            api::kAddJoinToken, {.body = {.lifetime_ms = kNewHostTokenMs, .uses = 1U}});
        if (!token) return failed(token.error());
        auto joined = join_through(token->secret);
        if (!context.client.call(api::kRemoveJoinToken, {.name = token->details.id})) {
            warn(context, "the join token could not be removed; it expires in 10 minutes");
        }
        return joined;
    }

    Outcome<Status> check_links(const Status& node) {
        report("checking the links to the other nodes");
        const auto deadline = context.world.now() + context.flags.timeout.value_or(kNewLinksWait);
        NewLinks found;
        while (context.world.pause(std::chrono::seconds{3})) {
            const auto links = fetch_all_links(context);
            if (!links) return failed(links.error());
            found = judge_new_links(*links, node.id);
            if ((found.faults.empty() && found.warnings.empty()) || context.world.now() >= deadline)
                break;
        }
        for (const auto& text : found.warnings) {
            warn(context, printable(text));
        }
        if (found.faults.empty()) return node;
        return failed({Exit::Unreachable,
                       {},
                       "it has joined, but not all links work:\n" + join(found.faults, "\n"),
                       kOpenPortsHint});
    }

    Outcome<void> prepare(const Status& host) {
        if (host.state == "leaving") {
            return failed({Exit::Conflict,
                           {},
                           "it is still leaving its cluster",
                           "repeat this command when it has left"});
        }
        if (host.cluster == cluster.cluster) return configure("member");
        if (!host.cluster.empty()) {
            return failed({Exit::Conflict,
                           {},
                           "it belongs to another cluster, " + host.cluster,
                           "shoal leave or shoal reset, on that machine"});
        }
        return check_clock()
            .and_then([this] { return install(); })
            .and_then([this] { return configure("idle"); })
            .and_then([this] { return check_name(); })
            .and_then([this] { return run_step("running shoal doctor", {"step_doctor"}); });
    }

    Outcome<Status> add() {
        report("checking the machine");
        const auto host = shell.status();
        if (!host) return failed(host.error());
        return prepare(*host)
            .and_then([&] { return host->state == "member" ? Outcome<void>{} : join_with_token(); })
            .and_then([this] { return shell.status(); })
            .and_then([this](const Status& node) { return check_links(node); });
    }
};

Outcome<std::vector<SshAddress>> hosts_to_add(const Context& context,
                                              const NodeAddArguments& arguments) {
    if (!context.flags.node.empty()) {
        return failed({Exit::Usage, {}, "node add does not take --node", "--name NAME"});
    }
    if (arguments.hosts.size() > 1 && !(arguments.name.empty() && arguments.advertise.empty())) {
        return failed({Exit::Usage, {}, "--name and --advertise apply to a single host"});
    }
    std::vector<SshAddress> hosts;
    for (const auto& text : arguments.hosts) {
        auto host = parse_ssh_host(text);
        if (!host) return failed(host.error());
        hosts.push_back(std::move(*host));
    }
    return hosts;
}

Outcome<Exit> run_node_add(Context& context, const NodeAddArguments& arguments) {
    const auto hosts = hosts_to_add(context, arguments);
    if (!hosts) return failed(hosts.error());
    auto source = PackageSource::open(arguments.from);
    if (!source) return failed(source.error());
    const auto cluster = fetch_status(context.client, "add a node");
    if (!cluster) return failed(cluster.error());
    // A caller who cannot get a token fails before anything is installed.
    const auto allowed = context.client.call(
        cluster->trust == "members" ? request_for(api::kListJoinTokens, {"add a node"})
                                    : request_for(api::kShowJoinToken, {"add a node"}));
    if (!allowed) return failed(allowed.error());
    View view{.document = Json::array()};
    for (const auto& host : *hosts) {
        auto node =
            NodeAddition{context, arguments, *cluster, *source, {context.world, host}}.add();
        if (!node) {
            context.world.err << view.text;
            node.error().wanted = "add " + host.destination;
            return failed(node.error());
        }
        view.document.push_back(
            {{"name", node->node}, {"id", node->id}, {"address", node->address}});
        view.names.push_back(node->node);
        view.text += printable(node->node + " is a member, at " + node->address) + "\n";
    }
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_node_add_command(Program& program) {
    auto arguments = std::make_shared<NodeAddArguments>();
    auto command = program.command(
        program.group("node", {}), "add",
        "install shoal on machines over SSH, and join them to the cluster",
        [arguments](Context& context) { return run_node_add(context, *arguments); });
    command
        .add_option("HOST", arguments->hosts,
                    "[USER@]HOST[:PORT]; the user is root, or has sudo without a password")
        .required();
    add_package_source_option(command, arguments->from);
    command.add_option("--name", arguments->name, "name of the node (default: its host name)")
        .type_name("NAME");
    command.add_option("--advertise", arguments->advertise, "address at which other nodes reach it")
        .type_name("ADDRESS");
    command.add_option("--label", arguments->labels, "label for constraints; repeatable")
        .type_name("KEY=VALUE")
        .keep_all()
        .one_value();
}

}  // namespace shoal::cli
