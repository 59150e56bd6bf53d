// `shoal address add`, `ls`, `mv` and `rm`: the addresses that move to another node when one fails.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/nodes/drain.h"
#include "cli/text/human.h"
#include "cli/text/text.h"
#include "node/api/endpoints/addresses.h"
#include "node/base/ascii.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace shoal::cli {
namespace {

using Floating = Received<api::FloatingAddress>;

struct AddressArguments {
    std::string address{};
    api::AddressSettings settings{};
    std::string node{};

    [[nodiscard]] std::string name() const {
        auto out = lower(address);
        if (out.ends_with('.')) out.pop_back();
        return out;
    }
};

Outcome<std::vector<Floating>> fetch_addresses(Context& context, const std::string& wanted) {
    return context.client.call(api::kListAddresses, {wanted});
}

Outcome<Floating> fetch_address(Context& context, const std::string& wanted,
                                const std::string& name) {
    const auto all = fetch_addresses(context, wanted);
    if (!all) return failed(all.error());
    const auto found = std::ranges::find(*all, name, &api::FloatingAddress::address);
    if (found != all->end()) return *found;
    return failed(
        {Exit::Failed, wanted, "there is no floating address '" + name + "'", "shoal address ls"});
}

std::vector<std::string> address_nodes(const Floating& address, std::string_view state) {
    std::vector<std::string> out;
    for (const auto& node : address.nodes) {
        if (node.state == state) out.push_back(node.node);
    }
    return out;
}

std::string address_problems(const Floating& address) {
    constexpr std::size_t kProblemsShown = 5;
    std::vector<std::string> out;
    if (!address.note.empty()) out.push_back(address.note);
    for (const auto& node : address.nodes) {
        if (!node.problem.empty() && out.size() < kProblemsShown)
            out.push_back(node.node + " " + node.problem);
    }
    return join(out, "; ");
}

Outcome<View> address_list(Context& context) {
    const auto all = fetch_addresses(context, "list the addresses");
    if (!all) return failed(all.error());
    Table table{{"ADDRESS", "MOVED BY", "STATE", "NODE", "SINCE", "CANDIDATES", "NOTE"}};
    table.wrap_last_column(context.width());
    for (const auto& one : *all) {
        const std::string without_provider = one.external ? "external" : "arp";
        table.row({{one.address},
                   {one.provider.empty() ? without_provider : one.provider},
                   {one.state, one.state == "up" ? Tone::Good : Tone::Bad},
                   {one.node},
                   {one.since.empty() ? "" : age_of(one.since, context.world.wall())},
                   {join(address_nodes(one, "fit"), ",")},
                   {address_problems(one)}});
    }
    return View{
        json_of(*all), column(*all, &api::FloatingAddress::address), context.printed(table), {}};
}

Failure address_timeout(const std::string& wanted, const Floating& address) {
    const bool is_deaf = address.state == "split" && address.provider.empty();
    const auto problems = address_problems(address);
    return {Exit::TimedOut, wanted,
            problems.empty() ? "the nodes have not confirmed it in time" : problems,
            is_deaf ? "--provider, because the nodes do not hear each other's ARP packets"
                    : "shoal address ls"};
}

Outcome<Floating> await_address(Context& context, const std::string& wanted,
                                const std::string& name,
                                const std::function<bool(const Floating&)>& is_over) {
    const auto began = context.world.now();
    context.world.heed_interrupt();
    for (;;) {
        auto address = fetch_address(context, wanted, name);
        if (!address || is_over(*address)) return address;
        const std::chrono::seconds usual{address->provider.empty() ? 20 : 120};
        if (context.world.now() - began >= context.flags.timeout.value_or(usual)) {
            return failed(address_timeout(wanted, *address));
        }
        if (!context.world.pause(std::chrono::milliseconds{200})) {
            return failed({Exit::Interrupted, wanted,
                           "stopped waiting; the change continues in the background",
                           "shoal address ls"});
        }
    }
}

Outcome<Floating> move_address(Context& context, const std::string& wanted, const std::string& name,
                               const std::string& to) {
    const auto node = fetch_node(context.client, to, wanted);
    if (!node) return failed(node.error());
    const auto begun = context.client.call_at(node->id, api::kTakeAddress, {wanted, name});
    if (!begun) return failed(begun.error());
    const auto has_moved = [&](const Floating& now) {
        return now.state == "up" && now.node == node->name;
    };
    auto address = await_address(context, wanted, name, [&](const Floating& now) {
        return has_moved(now) || (!now.provider.empty() &&
                                  std::ranges::count(address_nodes(now, "unfit"), node->name) != 0);
    });
    if (!address || has_moved(*address)) return address;
    return failed({Exit::Failed, wanted, address_problems(*address), {}});
}

Outcome<Exit> show_address(Context& context, const Floating& address) {
    if (!address.note.empty() || !address_nodes(address, "unfit").empty())
        warn(context, address_problems(address));
    const auto text =
        address.address + (address.node.empty() ? " is added" : " is on " + address.node);
    print(View{address.json, {address.address}, printable(text) + "\n", {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

Outcome<void> confirm_new_address(Context& context, const std::string& wanted,
                                  const std::string& provider) {
    const auto status = fetch_status(context.client, wanted);
    if (!status) return failed(status.error());
    std::vector<std::string> ports;
    for (const auto& port : or_empty(status->network).ports) {
        ports.push_back(port.port + " of " + port.job);
    }
    std::string text = "all routes and shared ports will answer there";
    if (!ports.empty()) text += " (" + printable(join(ports, ", ")) + ")";
    if (!provider.empty()) text += ", and a node will replace its current target";
    return confirm(context, wanted, text);
}

// On a LAN, an unfit node takes the address if no other does.
bool has_possible_holder(const Floating& address) {
    return !address_nodes(address, "fit").empty() ||
           (address.provider.empty() && !address_nodes(address, "unfit").empty());
}

Outcome<Floating> await_first_holder(Context& context, const std::string& wanted,
                                     const std::string& name) {
    auto address = await_address(context, wanted, name, [](const Floating& now) {
        if (!address_nodes(now, "checking").empty()) return false;
        return now.external || now.state == "up" || now.state == "conflict" ||
               !has_possible_holder(now);
    });
    if (!address || address->state == "up" || (address->external && has_possible_holder(*address)))
        return address;
    if (!address->provider.empty() && has_possible_holder(*address)) {
        warn(context, address->note + "; replacing that");
        return move_address(context, wanted, name, address_nodes(*address, "fit").front());
    }
    return failed({Exit::Conflict, wanted, address_problems(*address),
                   address->provider.empty()
                       ? "a free address in the subnet of the nodes, or --provider in a cloud"
                       : ""});
}

Outcome<Exit> run_address_add(Context& context, const AddressArguments& arguments) {
    const auto name = arguments.name();
    const auto wanted = "add address " + name;
    const api::AddressSettings& settings = arguments.settings;
    const auto before = fetch_addresses(context, wanted);
    if (!before) return failed(before.error());
    const bool is_new = std::ranges::count(*before, name, &api::FloatingAddress::address) == 0;
    if (is_new) {
        if (auto agreed = confirm_new_address(context, wanted, settings.provider); !agreed)
            return failed(agreed.error());
    }
    const auto stored =
        write(context, api::kPutAddress,
              {.wanted = wanted, .name = name, .query = {.if_absent = is_new}, .body = settings});
    if (!stored) return failed(stored.error());
    auto address = await_first_holder(context, wanted, name);
    if (!address) {
        const bool is_undone = is_new && address.error().exit != Exit::Interrupted &&
                               write(context, api::kRemoveAddress, {wanted, name});
        address.error().happened +=
            is_undone ? "\nthe address was removed again" : "\nits settings are stored";
        return failed(address.error());
    }
    if (!settings.provider.empty() && !settings.unwitnessed && address->nodes.size() == 2) {
        warn(context,
             "one of two nodes is no majority, so the address will not move when a node fails; add "
             "a third node, or repeat this command with --unwitnessed");
    }
    return show_address(context, *address);
}

Outcome<Exit> run_address_mv(Context& context, const AddressArguments& arguments) {
    const auto wanted = fmt::format("move address {} to {}", arguments.name(), arguments.node);
    const auto address = move_address(context, wanted, arguments.name(), arguments.node);
    if (!address) return failed(address.error());
    return show_address(context, *address);
}

Outcome<Exit> run_address_rm(Context& context, const std::string& name) {
    const auto wanted = "remove address " + name;
    const auto address = fetch_address(context, wanted, name);
    if (!address) return failed(address.error());
    const auto agreed = confirm(context, wanted, "clients may no longer reach the cluster there");
    if (!agreed) return failed(agreed.error());
    if (!address->provider.empty()) warn(context, "the provider keeps its current target");
    return send_write(context, request_for(api::kRemoveAddress, {wanted, name}), name,
                      "address " + name + " removed");
}

}  // namespace

void add_address_commands(Program& program) {
    auto& group =
        program.group("address", "manage addresses that move to another node when one fails");
    auto arguments = std::make_shared<AddressArguments>();
    api::AddressSettings& settings = arguments->settings;
    auto add = program.command(
        group, "add", "add a floating address, or replace its settings",
        [arguments](Context& context) { return run_address_add(context, *arguments); },
        {.acks = true});
    add.add_option("ADDRESS", arguments->address,
                   "a free IPv4 address of the LAN; with --provider, a floating IP or a DNS name")
        .required();
    add.add_option("--constraint", settings.constraints,
                   "which nodes may hold it, such as 'node.labels.edge == yes'")
        .type_name("TEXT")
        .one_value()
        .keep_all();
    add.add_option("--provider", settings.provider, "move it with this provider instead of ARP")
        .type_name("NAME");
    add.add_flag("--unwitnessed", settings.unwitnessed,
                 "let a node call the provider without a majority, as two nodes need");
    add.add_flag("--external", settings.external,
                 "only answer there; another program, such as keepalived, moves it");

    program.command(group, "ls", "list the floating addresses and their nodes",
                    [](Context& context) { return show(context, address_list); }, {.watch = true});
    auto move = program.command(
        group, "mv", "move a floating address to a node; open connections break",
        [arguments](Context& context) { return run_address_mv(context, *arguments); });
    move.add_option("ADDRESS", arguments->address, "floating address").required();
    move.add_option("NODE", arguments->node, "node name, ID or ID prefix").required();
    program
        .command(
            group, "rm", "remove a floating address",
            [arguments](Context& context) { return run_address_rm(context, arguments->name()); },
            {.acks = true})
        .add_option("ADDRESS", arguments->address, "floating address")
        .required();
}

}  // namespace shoal::cli
