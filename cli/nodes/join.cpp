// `shoal join ADDR...`: hands the agent seeds and a token, then waits until a member has answered.
//
// With a "shoal1-" token, the agent goes on trying whatever this command does; waiting only turns
// "never" into something a person sees at once, with the reason for every seed. A "shoal2-" token
// is redeemed before the agent answers.
#include "cli/frame/commands.h"
#include "cli/nodes/network_words.h"
#include "cli/text/files.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

namespace shoal::cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kJoinWait{30'000};
constexpr milliseconds kJoinPoll{200};
constexpr milliseconds kSeedPatience{2'000};
constexpr milliseconds kTunnelWait{12'000};  // WireGuard repeats a handshake after 5 seconds.
constexpr std::size_t kSeedsAskedMax = 3;

struct JoinArguments {
    std::vector<std::string> seeds{};
    std::string token_file{};
    bool again = false;
    bool force = false;
};

const std::string kWanted = "join the cluster";

// "[::1]" arrives without its brackets: CLI11 takes them for a list.
std::string seed_of(const std::string& word) {
    const bool bare = std::count(word.begin(), word.end(), ':') > 1 && !word.starts_with('[');
    return bare ? "[" + word + "]" : word;
}

// Only the first line: a terminal has no end of file.
Outcome<std::string> token_from_input(Context& context) {
    if (context.world.in_is_terminal) {
        context.world.err << "token" << context.in_context() << ": " << std::flush;
        auto line = context.world.read_secret();
        context.world.err << '\n';
        return line;
    }
    std::string line;
    std::getline(context.world.in, line);
    return line;
}

Outcome<std::string> token_text(Context& context, const JoinArguments& arguments) {
    if (arguments.token_file == "-") return token_from_input(context);
    if (!arguments.token_file.empty()) {
        const auto text = read_file(arguments.token_file);
        if (!text) return failed({Exit::Failed, kWanted, text.error().detail, {}});
        return *text;
    }
    if (auto token = context.world.variable("SHOAL_TOKEN"); !token.empty()) return token;
    if (context.world.in_is_terminal) return token_from_input(context);
    return failed({Exit::Usage, kWanted, "no token given, and no terminal to ask for it",
                   "--token-file FILE, --token-file - for standard input, or SHOAL_TOKEN"});
}

// One line for each seed: what the agent found, or that it has not tried yet.
std::string tried(const std::vector<std::string>& seeds, const Status& status) {
    std::vector<std::string> lines;
    std::vector<std::string> reported;
    for (const auto& seed : status.seeds) {
        reported.push_back(seed.address);
        lines.push_back(reported.back() + ": " +
                        (seed.error.empty() ? "no answer yet" : seed.error));
    }
    for (const auto& seed : seeds) {
        const bool known = std::ranges::any_of(reported, [&](const auto& address) {
            return address == seed || address.starts_with(seed + ":");
        });
        if (!known) lines.push_back(seed + ": not tried yet");
    }
    return join(lines, "\n");
}

// Waiting would change nothing.
bool all_reject(const Status& status) {
    return !status.seeds.empty() &&
           std::ranges::all_of(status.seeds, [](const api::Seed& seed) { return seed.rejected; });
}

std::optional<Failure> join_refusal(const std::vector<std::string>& seeds, const Status& status) {
    if (status.state == "excluded" || status.state == "revoked") {
        return Failure{Exit::Failed, kWanted,
                       "the cluster has a member list, which does not include this node",
                       "shoal join --again ADDR, with what 'shoal token' now prints on a member; "
                       "or shoal reset, to leave it"};
    }
    if (!all_reject(status)) return std::nullopt;
    return Failure{Exit::Failed, kWanted, tried(seeds, status),
                   "shoal reset, then join with what 'shoal token' prints on a member"};
}

// A few living members that this node may have called: its seeds first.
std::vector<ClusterNode> members_to_ask(Context& context, const std::vector<std::string>& seeds) {
    const auto nodes = fetch_nodes(context.client);
    std::vector<ClusterNode> out;
    if (!nodes) return out;
    for (const auto& node : *nodes) {
        if (node.self || node.standing != "alive") continue;
        const bool is_seed = std::ranges::any_of(seeds, [&](const auto& seed) {
            return node.address == seed || node.address.starts_with(seed + ":") ||
                   node.name == seed;
        });
        out.insert(is_seed ? out.begin() : out.end(), node);
    }
    out.resize(std::min(out.size(), kSeedsAskedMax));
    return out;
}

// The address from which `node` was called by the node `id`; empty if it does not say.
std::string seen_by(Context& context, const api::Node& node, const std::string& id) {
    const auto links = context.client.call_at(node.id, api::kListLinks,
                                              {.wanted = "ask a member", .timeout = kSeedPatience});
    if (!links) return {};
    for (const auto& link : links->links) {
        if (link.id == id) return link.calls_from;
    }
    return {};
}

void warn_of_nat(Context& context, const std::vector<std::string>& seeds, const Status& status) {
    const auto own = status.address.substr(0, status.address.rfind(':'));
    // All of 127.0.0.0/8 calls from one address.
    if (own.empty() || own.starts_with("127.")) return;
    for (const auto& node : members_to_ask(context, seeds)) {
        const auto seen = seen_by(context, node, status.id);
        if (seen.empty()) continue;
        if (own == seen || own == "[" + seen + "]") return;
        warn(context, printable(fmt::format(
                          "{} sees connections from this node come from {}, but it advertises {}. "
                          "Containers cannot reach one another across a NAT; if both addresses "
                          "belong to this host, start the agent with --advertise {}",
                          node.name, seen, own, seen)));
        return;
    }
}

// A node knows no way to the others until it has set up its own network.
bool is_network_starting(Context& context) {
    const auto nodes = fetch_nodes(context.client).value_or(std::vector<ClusterNode>{});
    const auto has_no_way = [](const ClusterNode& node) {
        return !node.self && node.routes && api::is_present(node.standing) && node.way.empty();
    };
    const auto own = std::ranges::find_if(nodes, &ClusterNode::self);
    return own != nodes.end() && own->routes && std::ranges::any_of(nodes, has_no_way);
}

void await_tunnel(Context& context, const Status& status) {
    if (status.runtime != "containerd") return;
    const auto deadline = context.world.now() + kTunnelWait;
    const auto is_cut_off = [](const api::LinkTo& link) { return link.way == "none"; };
    while (is_network_starting(context)) {
        if (context.world.now() >= deadline || !context.world.pause(kJoinPoll)) {
            return warn(context,
                        "this node has not set up its container network yet; 'shoal node "
                        "reachability' checks the tunnel");
        }
    }
    for (;;) {
        const auto links = context.client.call(api::kListLinks, {"check the tunnel"});
        if (!links || std::ranges::none_of(links->links, is_cut_off)) return;
        if (context.world.now() < deadline && context.world.pause(kJoinPoll)) continue;
        const auto nodes = fetch_nodes(context.client).value_or(std::vector<ClusterNode>{});
        const auto link = std::ranges::find_if(links->links, is_cut_off);
        const auto node = std::ranges::find(nodes, link->id, &ClusterNode::id);
        const auto name = node == nodes.end() ? link->id : node->name;
        return warn(context, printable(missing_tunnel_text(status.node, name, *link)) +
                                 "; 'shoal node reachability' checks all nodes");
    }
}

// The machine that this one replaces still counts as a member. The others know that already.
void warn_of_disabled_takeover(Context& context, const std::vector<std::string>& seeds) {
    const auto members = members_to_ask(context, seeds);
    if (members.empty()) return;
    const auto answer = context.client.call_at(
        members.front().id, api::kShowStatus, {.wanted = "ask a member", .timeout = kSeedPatience});
    if (!answer) return;
    for (const auto& warning : answer->warning_details) {
        if (warning.kind == "takeover-off") warn(context, printable(warning.text));
    }
}

// The version of a member is part of the cluster state, which a node behind NAT never receives.
bool has_cluster_state(Context& context) {
    const auto nodes = fetch_nodes(context.client);
    return nodes && std::ranges::any_of(*nodes, [](const ClusterNode& node) {
               return !node.self && !node.version.empty();
           });
}

Failure join_without_state(const Status& status) {
    return {Exit::Unreachable, kWanted,
            "this node has entered the cluster, but receives none of its state; probably the "
            "members cannot connect to " +
                status.address,
            fmt::format("open that port, or use a VPN behind NAT; to undo the join, run 'shoal "
                        "reset' here, and then 'shoal node {} {}' on a member",
                        status.trust == "members" ? "revoke" : "forget", status.id.substr(0, 8))};
}

// A node that was a member before may still be alone there.
bool has_met_member(const Status& status) {
    return status.state == "member" && value_in(status.nodes, "alive") > 1;
}

Failure join_timeout(const std::vector<std::string>& seeds, const Status& status, milliseconds wait,
                     const Outcome<Status>& last) {
    if (has_met_member(status)) return join_without_state(status);
    return {Exit::TimedOut,
            fmt::format("confirm that this node joined: no member answered within {}s",
                        static_cast<double>(wait.count()) / 1000),
            tried(seeds, status) + (last ? "" : "\n" + last.error().happened),
            "wait if the problem is temporary: the agent keeps trying, and shoal status shows the "
            "result"};
}

bool is_join_complete(Context& context, const Status& status, bool force) {
    return has_met_member(status) && (force || has_cluster_state(context));
}

Outcome<Status> wait_for_membership(Context& context, const std::vector<std::string>& seeds,
                                    bool force) {
    const auto wait = context.flags.timeout.value_or(kJoinWait);
    const auto deadline = context.world.now() + wait;
    Status body{};  // the last status
    for (;;) {
        const auto left = std::max(deadline - context.world.now(), kJoinPoll);
        const auto status = context.client.call(
            api::kShowStatus, {.wanted = "check whether this node joined", .timeout = left});
        // The last question has very little time. If it runs out, the status before says more.
        const bool too_late =
            !status && status.error().exit == Exit::TimedOut && !body.json.is_null();
        if (!status && !too_late) return failed(status.error());
        if (status) body = *status;
        if (is_join_complete(context, body, force)) return body;
        if (auto refusal = join_refusal(seeds, body)) return failed(std::move(*refusal));
        if (too_late || context.world.now() >= deadline || !context.world.pause(kJoinPoll)) {
            return failed(join_timeout(seeds, body, wait, status));
        }
    }
}

Outcome<Exit> join_cluster(Context& context, const JoinArguments& arguments) {
    const auto text = token_text(context, arguments);
    if (!text) return failed(text.error());
    const auto token = trimmed(*text);
    if (token.empty()) {
        return failed(
            {Exit::Usage, kWanted, "the token is empty", "shoal token -q, on a member, prints it"});
    }
    std::vector<std::string> seeds;
    for (const auto& word : arguments.seeds) {
        seeds.push_back(seed_of(word));
    }
    if (arguments.again) {
        if (!token.starts_with("shoal2-")) {
            return failed({Exit::Usage, kWanted,
                           "--again requires a token that starts with \"shoal2-\"",
                           "shoal token -q, on a member, prints it"});
        }
        const auto sure = confirm(context, "join the cluster again",
                                  "every job, secret and value that anybody created, changed or "
                                  "deleted on this node while it was cut off is also created, "
                                  "changed or deleted in the cluster");
        if (!sure) return failed(sure.error());
    }
    const api::JoinBody body{
        .seeds = seeds, .token = token, .again = arguments.again, .force = arguments.force};
    const auto answer = context.client.call(api::kJoinCluster, {.wanted = kWanted, .body = body});
    if (!answer) return failed(answer.error());
    if (!answer->previous_id.empty()) {
        warn(context,
             fmt::format("the key of this node was revoked, so it has a new ID; run 'shoal "
                         "node forget {}', because replicas with a volume can wait for the old ID",
                         answer->previous_id.substr(0, 8)));
    }
    const auto status = wait_for_membership(context, seeds, arguments.force);
    if (!status) return failed(status.error());
    const auto line = fmt::format("member of cluster {}, {} alive\n", printable(status->cluster),
                                  counted(value_in(status->nodes, "alive"), "node"));
    print(View{status->json, {status->cluster}, line, ""}, context.flags.shape, context.world.out);
    warn_of_nat(context, seeds, *status);
    await_tunnel(context, *status);
    warn_of_disabled_takeover(context, seeds);
    return Exit::Ok;
}

}  // namespace

void add_join_command(Program& program) {
    auto arguments = std::make_shared<JoinArguments>();
    auto command =
        program.command(program.root(), "join", "join this node to an existing cluster",
                        [arguments](Context& context) { return join_cluster(context, *arguments); },
                        {.this_node = true});
    command
        .add_option(
            "ADDR", arguments->seeds,
            "HOST or HOST:PORT of a node in the cluster; if several are given, all are tried")
        .required();
    command
        .add_option("--token-file", arguments->token_file,
                    "file with the join token, or '-' for standard input (default: SHOAL_TOKEN, or "
                    "a prompt)")
        .type_name("FILE");
    command.add_flag(
        "--force", arguments->force,
        "join even if the seed cannot connect to this node's advertised address, or if "
        "this node has forgotten another");
    command.add_flag("--again", arguments->again,
                     "readmit a node that is excluded or in a dispute: it takes the seed's member "
                     "list, and the changes that were made on it take effect in the cluster");
}

}  // namespace shoal::cli
