// `shoal cluster upgrade`: installs a release on one node at a time, and stops at the first
// failure. The programs that the nodes run show what is left to do.
#include "cli/frame/commands.h"
#include "cli/install/package_source.h"
#include "cli/install/upgrade_queries.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <unistd.h>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kUpgradeWait{60'000};

struct ClusterUpgradeArguments {
    std::vector<std::string> nodes{};
    std::string from{};
    std::string ssh_user{};
    std::vector<std::string> ssh{};
    bool dry_run = false;
};

struct ClusterUpgrade {
    Context& context;
    const ClusterUpgradeArguments& arguments;
    PackageSource& source;
    std::vector<ClusterNode> members;
    std::vector<NodeUpgrade> nodes{};
    std::map<std::string, HostShell> shells{};  // by node ID

    Outcome<void> identify(const SshAddress& address) {
        HostShell shell{context.world, address};
        const auto status = shell.status();
        if (!status) return failed(status.error());
        if (std::ranges::count(members, status->id, &ClusterNode::id) == 0) {
            return failed({Exit::Conflict, {}, shell.name() + " is not a node of this cluster"});
        }
        shells.try_emplace(status->id, std::move(shell));
        return {};
    }

    // Finds the nodes behind --ssh and behind the context's ssh:// addresses.
    Outcome<void> identify_known_hosts() {
        for (const auto& text : arguments.ssh) {
            auto found =
                parse_ssh_host(text).and_then([this](const auto& host) { return identify(host); });
            if (found) continue;
            found.error().wanted = "use --ssh " + text;
            return found;
        }
        for (const auto& address : context.client.settings().addresses) {
            const auto* host = std::get_if<SshAddress>(&address);
            if (host != nullptr && !identify(*host)) {
                warn(context,
                     to_string(address) + " gives no root shell on a node of this cluster");
            }
        }
        return {};
    }

    HostShell& shell_of(const api::Node& node) {
        const bool is_local =
            node.self && ::geteuid() == 0 &&
            std::holds_alternative<UnixAddress>(context.client.settings().addresses.front());
        const auto user = arguments.ssh_user.empty() ? "" : arguments.ssh_user + "@";
        std::optional<SshAddress> address;
        if (!is_local) address = SshAddress{user + node.address.substr(0, node.address.rfind(':'))};
        return shells.try_emplace(node.id, context.world, address).first->second;
    }

    Outcome<Status> check_identity(const api::Node& node) {
        const std::string hint = "to log in differently, use --ssh-user USER or --ssh USER@HOST";
        auto status = shell_of(node).status();
        if (!status && status.error().exit == Exit::Unreachable) status.error().hint += "\n" + hint;
        if (!status) return failed(status.error());
        if (status->id == node.id) return status;
        return failed({Exit::Conflict,
                       {},
                       shell_of(node).name() + " does not have the ID of that node",
                       hint});
    }

    Outcome<void> upload(const api::Node& node) {
        print_host_progress(context, node.name, "uploading and verifying the package");
        auto package = check_identity(node).and_then(
            [&](const Status& /*status*/) { return source.upload(shell_of(node)); });
        if (!package) {
            package.error().wanted = "prepare " + node.name + ", so no node was changed";
            return failed(package.error());
        }
        nodes.push_back(
            {.before = node, .version = package->version, .is_installed = package->is_running});
        if ((arguments.dry_run || package->is_running) && !shell_of(node).run({"step_discard"})) {
            warn(context, "the uploaded package remains on " + printable(node.name));
        }
        if (package->is_running) print_host_progress(context, node.name, "runs this build already");
        return {};
    }

    Outcome<void> check_ready() {
        return arguments.nodes.empty() ? check_ready_for_upgrade(context.client) : Outcome<void>{};
    }

    Outcome<void> install(NodeUpgrade& node) {
        const auto status = check_ready().and_then([&] { return check_identity(node.before); });
        if (!status) return failed(status.error());
        node.replaced_version = status->version;
        auto replicas = steady_replicas_on(context, node.before.name);
        if (!replicas) return failed(replicas.error());
        node.replicas = std::move(*replicas);
        print_host_progress(context, node.before.name, "installing shoal " + node.version);
        node.is_installed = true;
        if (auto done = shell_of(node.before).run({"step_install"}); !done) {
            if (done.error().exit == Exit::Unreachable) {
                done.error().hint = "repeat this command; an installation that has begun continues";
            }
            return failed(done.error());
        }
        print_host_progress(context, node.before.name, "watching the agent and its replicas");
        return {};
    }

    void observe(NodeUpgrade& node) {
        const auto& id = node.before.id;
        const auto other = std::ranges::find_if(members, [&](const ClusterNode& one) {
            return one.id != id && api::is_present(one.standing) && one.exclusion.empty();
        });
        const auto seen =
            observe_upgraded_node(context.client, id, other == members.end() ? id : other->id);
        node.observe(seen, context.world.now());
    }

    void observe_all() {
        for (auto& node : nodes) {
            if (!node.awaits_proof()) continue;
            observe(node);
            if (node.proven_at) print_host_progress(context, node.before.name, "healthy");
        }
        if (std::ranges::any_of(nodes, &NodeUpgrade::awaits_proof)) return;
        for (auto& node : nodes) {
            if (node.is_installed) observe(node);
        }
    }

    Failure stopped_at(const NodeUpgrade& node, Failure failure) {
        failure.wanted = "upgrade " + node.before.name;
        std::vector<std::string> unchanged;
        for (const auto& one : nodes) {
            if (!one.is_installed) unchanged.push_back(one.before.name);
        }
        if (!unchanged.empty()) failure.happened += "\nNot changed: " + join(unchanged, ", ");
        if (failure.exit == Exit::Unhealthy) {
            const auto report = shell_of(node.before).run({"step_diagnose", node.replaced_version});
            failure.happened += "\n" + (report ? *report : report.error().happened);
        }
        return failure;
    }

    Outcome<void> install_all() {
        auto since = context.world.now();
        while (context.world.pause(std::chrono::seconds{1})) {
            observe_all();
            const auto step = next_upgrade_step(nodes);
            if (step.kind == UpgradeStep::Kind::Finish) return {};
            auto& node = nodes[step.node];
            if (step.kind == UpgradeStep::Kind::Install) {
                if (const auto done = install(node); !done)
                    return failed(stopped_at(node, done.error()));
                since = context.world.now();
            } else if (context.world.now() - since >=
                       context.flags.timeout.value_or(kUpgradeWait)) {
                return failed(stopped_at(node, {Exit::Unhealthy, {}, node.problem}));
            }
        }
        return failed({Exit::Interrupted, {}, "interrupted"});
    }

    Outcome<void> upload_all() {
        const auto chosen = nodes_to_upgrade(context.client, arguments.nodes);
        if (!chosen) return failed(chosen.error());
        auto done = check_ready().and_then([this] { return identify_known_hosts(); });
        for (const auto& node : *chosen) {
            if (done) done = upload(node);
        }
        return done;
    }

    // Call it before the installations, which make all nodes look alike.
    [[nodiscard]] View summary() const {
        View view{.document = Json::array()};
        Table table{{"NODE", "FROM", "TO", "RESULT"}};
        const std::string change = arguments.dry_run ? "would-upgrade" : "upgraded";
        for (const auto& node : nodes) {
            const auto result = node.is_installed ? "unchanged" : change;
            table.row({{node.before.name}, {node.before.version}, {node.version}, {result}});
            view.names.push_back(node.before.name);
            view.document.push_back({{"name", node.before.name},
                                     {"from", node.before.version},
                                     {"to", node.version},
                                     {"result", result}});
        }
        view.text = context.printed(table);
        return view;
    }
};

Outcome<Exit> run_cluster_upgrade(Context& context, const ClusterUpgradeArguments& arguments) {
    if (!context.flags.node.empty()) {
        return failed({Exit::Usage,
                       {},
                       "cluster upgrade does not take --node",
                       "shoal cluster upgrade NODE"});
    }
    if (context.flags.timeout.value_or(kUpgradeWait) < std::chrono::seconds{20}) {
        return failed(
            {Exit::Usage, {}, "--timeout must be at least 20s: each node is watched for 15s"});
    }
    auto source = PackageSource::open(arguments.from);
    if (!source) return failed(source.error());
    auto members = fetch_nodes(context.client, "upgrade the cluster");
    if (!members) return failed(members.error());
    ClusterUpgrade upgrade{context, arguments, *source, std::move(*members)};
    if (const auto done = upgrade.upload_all(); !done) return failed(done.error());
    const auto view = upgrade.summary();
    if (!arguments.dry_run) {
        if (const auto done = upgrade.install_all(); !done) return failed(done.error());
    }
    print(view, context.flags.shape, context.world.out);
    return Exit::Ok;
}

}  // namespace

void add_cluster_upgrade_command(Program& program) {
    auto arguments = std::make_shared<ClusterUpgradeArguments>();
    auto command = program.command(
        program.group("cluster", {}), "upgrade",
        "install a release over SSH on one node at a time, and stop at the first failure",
        [arguments](Context& context) { return run_cluster_upgrade(context, *arguments); },
        {.objects = Objects::Nodes});
    command.add_option(
        "NODE", arguments->nodes,
        "upgrade only these nodes, even if the cluster is busy or a member is absent");
    add_package_source_option(command, arguments->from);
    command
        .add_option("--ssh-user", arguments->ssh_user, "user for the nodes' advertised addresses")
        .type_name("USER");
    command
        .add_option("--ssh", arguments->ssh, "login of a node that needs another one; repeatable")
        .type_name("[USER@]HOST[:PORT]")
        .keep_all()
        .one_value();
    command.add_flag("--dry-run", arguments->dry_run,
                     "verify the package on each node, but install nothing");
}

}  // namespace shoal::cli
