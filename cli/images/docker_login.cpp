#include "cli/images/docker_login.h"

#include "cli/images/helper.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/content.h"
#include "node/api/default_registry.h"

#include <filesystem>
#include <optional>
#include <pwd.h>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

namespace shoal::cli {
namespace {

// How Docker's tools mark a password that is a token.
constexpr std::string_view kTokenUser = "<token>";
// What helpers say, and fail, where they keep nothing for a registry.
constexpr std::string_view kKeepsNone = "credentials not found in native keychain";

// Whose login is looked up, and where.
struct LoginOwner {
    std::string configuration{};  // the text of config.json
    std::string home{};
    std::vector<std::string> run_as{};  // the words in front of a helper's command
};

std::string configuration_in(const std::string& folder, std::string& warned) {
    const auto file = folder + "/config.json";
    std::error_code ignored;
    if (!std::filesystem::exists(file, ignored)) return {};
    auto text = read_file(file);
    if (text) return std::move(*text);
    warned = text.error().detail;
    return {};
}

// People log in to Docker as themselves and run shoal with sudo, which changes HOME. Their helpers
// must run as them, too: that is where their keyring is.
std::optional<LoginOwner> sudo_user(const World& world, std::string& warned) {
    const auto name = world.variable("SUDO_USER");
    const auto* user = name.empty() ? nullptr : ::getpwnam(name.c_str());
    if (user == nullptr) return std::nullopt;
    auto home = world.variable("SUDO_HOME");
    if (home.empty()) home = user->pw_dir;
    LoginOwner out{configuration_in(home + "/.docker", warned), home};
    const auto id = std::to_string(user->pw_uid);
    if (user->pw_uid != ::geteuid()) {
        out.run_as = {"setpriv", "--reuid=" + id, "--regid=" + std::to_string(user->pw_gid),
                      "--init-groups"};
    }
    out.run_as.insert(
        out.run_as.end(),
        {"env", "HOME=" + home, "USER=" + name, "LOGNAME=" + name,
         "PATH=" + world.variable("PATH") + ":" + home + "/.local/bin:" + home + "/bin",
         "XDG_RUNTIME_DIR=/run/user/" + id,
         "DBUS_SESSION_BUS_ADDRESS=unix:path=/run/user/" + id + "/bus"});
    return out;
}

// "https://hub.example/v1/" -> "hub.example"
std::string_view host_in(std::string_view key) {
    if (const auto scheme = key.find("://"); scheme != std::string_view::npos) {
        key.remove_prefix(scheme + 3);
    }
    return key.substr(0, key.find('/'));
}

std::string key_of(const std::string& registry) {
    return registry == api::kDefaultRegistry ? std::string{api::kDefaultRegistryLogin} : registry;
}

// The member of `object` for this registry. Older tools wrote its name with a scheme and a path.
const Json& entry_for(const Json& object, const std::string& registry) {
    static const Json kNothing;
    if (!object.is_object()) return kNothing;
    const auto key = key_of(registry);
    if (const auto exact = object.find(key); exact != object.end()) return *exact;
    const auto wanted = host_in(key);
    for (const auto& entry : object.items()) {
        if (host_in(entry.key()) == wanted) return entry.value();
    }
    return kNothing;
}

Json login_of(std::string user, std::string password) {
    if (password.empty()) return {};
    if (user == kTokenUser) return {{"identity_token", std::move(password)}};
    return {{"user", std::move(user)}, {"password", std::move(password)}};
}

// What docker-credential-NAME has for this registry, if anything.
Json login_from(std::vector<std::string> command, const std::string& name,
                const std::string& registry, std::chrono::milliseconds patience,
                std::string& warned) {
    const auto program = "docker-credential-" + name;
    command.insert(command.end(), {program, "get"});
    const auto said = ask_helper(command, key_of(registry), patience);
    const auto json = said ? parse_json(*said) : std::nullopt;
    if (json) return login_of(text_at(*json, "Username"), text_at(*json, "Secret"));
    auto why = said ? program + " did not return valid JSON" : said.error().detail;
    if (why.starts_with(command.front())) why.replace(0, command.front().size(), program);
    if (!why.ends_with(kKeepsNone)) warned = why + "; continuing without its credentials";
    return {};
}

Json login_in(const LoginOwner& owner, const std::string& registry,
              std::chrono::milliseconds patience, std::string& warned) {
    const auto& text = owner.configuration;
    if (text.empty()) return {};
    const auto json = parse_json(text);
    if (!json) {
        warned = "Docker's configuration is not valid JSON";
        return {};
    }
    const auto& own = entry_for(member(*json, "credHelpers"), registry);
    const auto helper = own.is_string() ? own.get<std::string>() : text_at(*json, "credsStore");
    if (!helper.empty()) {
        auto login = login_from(owner.run_as, helper, registry, patience, warned);
        if (!login.is_null()) return login;
    }
    const auto& entry = entry_for(member(*json, "auths"), registry);
    if (auto token = text_at(entry, "identitytoken"); !token.empty()) {
        return {{"identity_token", std::move(token)}};
    }
    const auto plain = api::from_base64(text_at(entry, "auth")).value_or("");
    const auto colon = plain.find(':');
    if (colon == std::string::npos) return {};
    return login_of(plain.substr(0, colon), plain.substr(colon + 1));
}

}  // namespace

Json docker_login(const World& world, const std::string& registry,
                  std::chrono::milliseconds patience, std::string& warned) {
    // Continuous integration hands logins to its jobs in this variable.
    if (auto text = world.variable("DOCKER_AUTH_CONFIG"); !text.empty()) {
        auto login = login_in({std::move(text)}, registry, patience, warned);
        if (!login.is_null()) return login;
    }
    if (const auto folder = world.variable("DOCKER_CONFIG"); !folder.empty()) {
        return login_in({configuration_in(folder, warned)}, registry, patience, warned);
    }
    const auto home = world.variable("HOME");
    const auto invoker = sudo_user(world, warned);
    // `sudo -E` leaves HOME as it is.
    if (!invoker || invoker->home != home) {
        auto own =
            login_in({configuration_in(home + "/.docker", warned)}, registry, patience, warned);
        if (!own.is_null() || !invoker) return own;
    }
    return login_in(*invoker, registry, patience, warned);
}

}  // namespace shoal::cli
