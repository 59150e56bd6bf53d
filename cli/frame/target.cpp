#include "cli/frame/target.h"

#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/endpoints/status.h"

#include <filesystem>
#include <system_error>
#include <utility>

namespace shoal::cli {
namespace {

// Returns the token from the environment, or from the file that it names.
Outcome<std::string> token_of_environment(const World& world) {
    // Without a token, a request on the UNIX socket would have the rights of root.
    if (const auto token = trimmed(world.variable("SHOAL_API_TOKEN")); !token.empty()) {
        std::error_code ignored;
        if (!std::filesystem::is_regular_file(token, ignored)) return token;
        return failed({Exit::Usage,
                       {},
                       "SHOAL_API_TOKEN: expected a token, not the name of a file",
                       "set SHOAL_API_TOKEN_FILE instead"});
    }
    const auto file = world.variable("SHOAL_API_TOKEN_FILE");
    if (file.empty()) {
        for (const std::string name : {"SHOAL_API_TOKEN", "SHOAL_API_TOKEN_FILE"}) {
            if (!world.environment.contains(name)) continue;
            return failed(
                {Exit::Failed, {}, name + " is set, but empty", "give it a value, or unset it"});
        }
        return std::string{};
    }
    const auto text = read_file(file);
    // The message omits the path, in case the token itself was given.
    if (!text) {
        return failed(
            {Exit::Usage,
             {},
             "SHOAL_API_TOKEN_FILE: the file cannot be read",
             "check its path and permissions; for the token itself, set SHOAL_API_TOKEN"});
    }
    if (auto token = trimmed(*text); !token.empty()) return token;
    return failed({Exit::Usage,
                   {},
                   "SHOAL_API_TOKEN_FILE: " + file + " is empty",
                   "store a token in it, or unset the variable"});
}

Outcome<void> target_addresses(const World& world, const std::string& list,
                               Client::Settings& settings) {
    auto addresses = parse_addresses(list);
    if (!addresses) return failed({Exit::Usage, {}, "SHOAL_ADDR: " + addresses.error().detail, {}});
    auto token = token_of_environment(world);
    if (!token) return failed(token.error());
    settings.addresses = std::move(*addresses);
    settings.bearer = std::move(*token);
    settings.ca_file = world.variable("SHOAL_CA_FILE");
    return {};
}

Outcome<void> target_context(const World& world, const std::string& name,
                             Client::Settings& settings) {
    const auto saved = load_contexts(world);
    if (!saved) return failed(saved.error());
    const auto found = saved->contexts.find(name);
    if (found == saved->contexts.end()) return failed(no_such_context(name));
    auto addresses = parse_addresses(found->second.address);
    if (!addresses) {
        return failed({Exit::Failed, "use context '" + name + "'", addresses.error().detail,
                       "remove the context, and add it again"});
    }
    settings.addresses = std::move(*addresses);
    settings.bearer = found->second.token;
    settings.ca_file = found->second.ca;
    settings.context = name;
    settings.cluster = found->second.cluster;
    // Beside SHOAL_ADDR, the variables are evidently meant for that address.
    if (!world.variable("SHOAL_ADDR").empty()) return {};
    for (const char* variable : {"SHOAL_API_TOKEN", "SHOAL_API_TOKEN_FILE", "SHOAL_CA_FILE"}) {
        if (world.variable(variable).empty()) continue;
        world.err << "warning: " << variable << " is ignored, because context '" << printable(name)
                  << "' has its own settings\n";
    }
    return {};
}

}  // namespace

Outcome<std::string> selected_context(const World& world, const TargetRequest& request) {
    if (!request.context.empty()) return request.context;
    if (!trimmed(world.variable("SHOAL_ADDR")).empty()) return std::string{};
    if (request.is_for_this_machine) return std::string{kDefaultContext};
    if (auto name = world.variable("SHOAL_CONTEXT"); !name.empty()) return name;
    const auto saved = load_contexts(world);
    if (!saved) return failed(saved.error());
    return saved->current.empty() ? std::string{kDefaultContext} : saved->current;
}

Outcome<void> select_target(const World& world, const TargetRequest& request,
                            Client::Settings& settings) {
    const auto name = selected_context(world, request);
    if (!name) return failed(name.error());
    if (name->empty()) return target_addresses(world, world.variable("SHOAL_ADDR"), settings);
    if (*name == kDefaultContext) return target_addresses(world, {}, settings);
    return target_context(world, *name, settings);
}

void defer_stalled_addresses(Client::Settings& settings) {
    const auto patience = std::min(settings.timeout, std::chrono::milliseconds{3000});
    auto& all = settings.addresses;
    auto next = all.begin();
    // A login with ssh may be waiting for a person.
    for (auto left = all.size(); left > 1 && !std::holds_alternative<SshAddress>(*next); --left) {
        Connection connection{*next, settings.bearer, settings.ca_file};
        const auto began = std::chrono::steady_clock::now();
        if (connection.exchange({.target = api::kShowStatus.path, .timeout = patience})) return;
        if (std::chrono::steady_clock::now() - began < patience / 2) {
            ++next;  // The client reports a refusal itself.
        } else {
            settings.notice(to_string(*next) +
                            ": no answer in time; trying the other addresses first");
            std::rotate(next, next + 1, all.end());
        }
    }
}

}  // namespace shoal::cli
