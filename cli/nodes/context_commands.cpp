// `shoal context add|use|ls|rm`: named connections to clusters.
#include "cli/frame/commands.h"
#include "cli/frame/saved_contexts.h"
#include "cli/frame/target.h"
#include "cli/text/files.h"
#include "cli/text/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::cli {
namespace {

struct ContextArguments {
    std::string name{};
    std::string address{};
    std::string token_file{};
    std::string ca{};
};

bool is_context_name(const std::string& name) {
    constexpr std::size_t kContextNameMax = 63;
    return !name.empty() && name.size() <= kContextNameMax && url_escaped(name, "-._") == name &&
           name.find_first_of("-._") != 0;
}

Outcome<std::string> token_for_context(Context& context, const std::string& file,
                                       const std::string& wanted) {
    if (file.empty()) return std::string{};
    Result<std::string> text;
    if (file == "-" && context.world.in_is_terminal) {
        context.world.err << "token: " << std::flush;
        text = context.world.read_secret();
        context.world.err << '\n';
    } else {
        text = file == "-" ? read_all(context.world.in) : read_file(file);
    }
    // The message omits the path, in case the token itself was given.
    if (!text) {
        return failed({Exit::Usage, wanted, "--token-file: the file cannot be read",
                       "give the path of a file that contains the token, or - for standard input"});
    }
    auto token = trimmed(*text);
    if (is_bearer_token(token)) return token;
    return failed({Exit::Usage, wanted, "--token-file: expected a token, and nothing else", {}});
}

Outcome<std::string> ca_for_context(const std::string& file, const std::vector<Address>& addresses,
                                    const std::string& wanted) {
    if (file.empty()) return std::string{};
    if (std::none_of(addresses.begin(), addresses.end(), uses_tls)) {
        return failed({Exit::Usage, wanted, "--ca applies only to https:// addresses", {}});
    }
    const auto text = read_file(file);
    if (!text) return failed({Exit::Usage, wanted, "--ca: " + text.error().detail, {}});
    if (text->find("CERTIFICATE-----") == std::string::npos) {
        return failed({Exit::Usage, wanted, "--ca: " + file + " contains no PEM certificate", {}});
    }
    std::error_code problem;
    const auto path = std::filesystem::absolute(file, problem);
    if (problem) return failed({Exit::Usage, wanted, "--ca: " + problem.message(), {}});
    return path.string();
}

// Asks each address. At least one must answer, and all that answer must be in the same cluster.
Outcome<std::string> cluster_to_pin(Context& context, const Client::Settings& settings,
                                    const std::string& wanted) {
    std::string cluster;
    std::vector<Failure> failures;
    for (const auto& address : settings.addresses) {
        auto single = settings;
        single.addresses = {address};
        const auto status = Client{std::move(single)}.call(api::kShowStatus, {wanted});
        if (!status) {
            if (status.error().exit == Exit::Failed) return failed(status.error());
            failures.push_back(status.error());
            continue;
        }
        const auto& found = status->cluster;
        if (found.empty()) {
            return failed({Exit::Failed, wanted, to_string(address) + " is in no cluster",
                           "run shoal init or shoal join on that node first"});
        }
        if (!cluster.empty() && found != cluster) {
            return failed({Exit::Conflict, wanted,
                           fmt::format("{} is in cluster {}, but an earlier address is in {}",
                                       to_string(address), found, cluster),
                           "add one context for each cluster"});
        }
        cluster = found;
    }
    if (cluster.empty()) return failed(failures.front());
    for (const auto& failure : failures) {
        warn(context, failure.happened);
    }
    return cluster;
}

Outcome<SavedContext> new_context(Context& context, const ContextArguments& arguments,
                                  const std::string& wanted) {
    if (trimmed(arguments.address).empty()) {
        return failed({Exit::Usage, wanted, "the address is empty", {}});
    }
    auto addresses = parse_addresses(arguments.address);
    if (!addresses) return failed({Exit::Usage, wanted, addresses.error().detail, {}});
    const auto token = token_for_context(context, arguments.token_file, wanted);
    if (!token) return failed(token.error());
    const auto ca = ca_for_context(arguments.ca, *addresses, wanted);
    if (!ca) return failed(ca.error());
    if (!token->empty() && std::any_of(addresses->begin(), addresses->end(), is_unencrypted)) {
        warn(context,
             "the token is sent unencrypted to http:// addresses; use ssh:// or https:// unless "
             "you trust the network");
    }
    const Client::Settings settings{.addresses = std::move(*addresses),
                                    .bearer = *token,
                                    .timeout = context.client.settings().timeout,
                                    .ca_file = *ca,
                                    .context = arguments.name};
    const auto cluster = cluster_to_pin(context, settings, wanted);
    if (!cluster) return failed(cluster.error());
    return SavedContext{trimmed(arguments.address), *cluster, *token, *ca};
}

// The token is never shown.
Json context_json(const std::string& name, const SavedContext& saved) {
    return {{"name", name},
            {"address", saved.address},
            {"cluster", saved.cluster},
            {"has_token", !saved.token.empty()},
            {"ca", saved.ca}};
}

Exit report_context(Context& context, const std::string& name, const std::string& text) {
    auto document = Json::object();
    document["name"] = name;
    print(View{document, {name}, printable(text) + "\n", {}}, context.flags.shape,
          context.world.out);
    return Exit::Ok;
}

Outcome<Exit> add_context(Context& context, const ContextArguments& arguments) {
    const auto& name = arguments.name;
    const auto wanted = "add context '" + name + "'";
    if (!is_context_name(name)) {
        return failed({Exit::Usage,
                       wanted,
                       "a name has up to 63 letters, digits, '-', '_' and '.', and begins with a "
                       "letter or a digit",
                       {}});
    }
    if (name == kDefaultContext) {
        return failed({Exit::Conflict, wanted, "this name is built in", "choose another name"});
    }
    const auto added = new_context(context, arguments, wanted);
    if (!added) return failed(added.error());
    const auto done = change_contexts(context.world, [&](SavedContexts& saved) -> Outcome<void> {
        if (saved.contexts.emplace(name, *added).second) return {};
        return failed({Exit::Conflict, wanted, "it exists already", "shoal context rm " + name});
    });
    if (!done) return failed(done.error());
    return report_context(
        context, name,
        fmt::format("added context {0} for cluster {1}; select it with 'shoal context use {0}'",
                    name, added->cluster));
}

void warn_of_overriding_variable(Context& context) {
    for (const char* variable : {"SHOAL_ADDR", "SHOAL_CONTEXT"}) {
        if (context.world.variable(variable).empty()) continue;
        return warn(context, fmt::format("{} is set, and overrides the current context", variable));
    }
}

Outcome<Exit> use_context(Context& context, const std::string& name) {
    const auto done = change_contexts(context.world, [&](SavedContexts& saved) -> Outcome<void> {
        const bool is_default = name == kDefaultContext;
        if (!is_default && !saved.contexts.contains(name)) return failed(no_such_context(name));
        saved.current = is_default ? std::string{} : name;
        return {};
    });
    if (!done) return failed(done.error());
    warn_of_overriding_variable(context);
    return report_context(context, name, "the current context is " + name);
}

Outcome<Exit> remove_context(Context& context, const std::string& name) {
    bool was_current = false;
    const auto done = change_contexts(context.world, [&](SavedContexts& saved) -> Outcome<void> {
        if (saved.contexts.erase(name) == 0) {
            return failed({Exit::Failed, "remove context '" + name + "'",
                           name == kDefaultContext ? "it is built in" : "there is no such context",
                           "shoal context ls"});
        }
        was_current = saved.current == name;
        if (was_current) saved.current.clear();
        return {};
    });
    if (!done) return failed(done.error());
    if (was_current) warn(context, "the current context is now default, the agent of this machine");
    return report_context(context, name, "removed context " + name);
}

Outcome<View> contexts_view(Context& context) {
    auto saved = load_contexts(context.world);
    if (!saved) return failed(saved.error());
    const auto selected = selected_context(context.world, {});
    if (!selected) return failed(selected.error());
    if (selected->empty()) warn_of_overriding_variable(context);
    saved->contexts[std::string{kDefaultContext}] = {.address = std::string{kDefaultAddress}};
    View view{.document = Json::array()};
    Table table{{"NAME", "CURRENT", "CLUSTER", "TOKEN", "ADDRESS"}};
    for (const auto& [name, one] : saved->contexts) {
        auto entry = context_json(name, one);
        entry["current"] = name == *selected;
        view.document.push_back(std::move(entry));
        view.names.push_back(name);
        table.row({{printable(name)},
                   {name == *selected ? "*" : ""},
                   {printable(context.wide() ? one.cluster : one.cluster.substr(0, 8))},
                   {one.token.empty() ? "no" : "yes"},
                   {printable(one.address)}});
    }
    view.text = context.printed(table);
    return view;
}

}  // namespace

void add_context_commands(Program& program) {
    auto& group = program.group("context", "manage named connections to clusters");
    auto arguments = std::make_shared<ContextArguments>();
    const Traits named{.local = true, .objects = Objects::Contexts};

    auto add = program.command(
        group, "add", "connect to a cluster, and save its address, token and ID under a name",
        [arguments](Context& context) { return add_context(context, *arguments); },
        {.local = true});
    add.add_option("NAME", arguments->name, "name of the context").required();
    add.add_option("ADDRESS", arguments->address,
                   "ssh://USER@HOST, https://HOST, http://HOST:PORT or unix:///PATH, or a "
                   "comma-separated list")
        .required();
    add.add_option("--token-file", arguments->token_file,
                   "file with the token to save, or '-' for standard input")
        .type_name("FILE");
    add.add_option("--ca", arguments->ca,
                   "PEM file with the certificate authorities to trust (default: the system's)")
        .type_name("FILE");

    program
        .command(
            group, "use", "select the context for later commands; 'default' is the local agent",
            [arguments](Context& context) { return use_context(context, arguments->name); }, named)
        .add_option("NAME", arguments->name, "name of the context")
        .required();
    program.command(group, "ls", "list the contexts",
                    [](Context& context) { return show(context, contexts_view); }, {.local = true});
    program
        .command(
            group, "rm", "remove a context and its saved token",
            [arguments](Context& context) { return remove_context(context, arguments->name); },
            named)
        .add_option("NAME", arguments->name, "name of the context")
        .required();
}

}  // namespace shoal::cli
