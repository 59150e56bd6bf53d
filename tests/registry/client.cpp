// The client of registries as a program: a command in JSON a line, an answer a line. The process
// stays, and with it what a node would remember from one call to the next.
//
//   registry_client HOSTS_FOLDER STALLED_AFTER_SECONDS CONNECT_IN_MILLISECONDS
#include "node/images/registry/registry.h"

#include <sodium.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>
#include <sys/resource.h>
#include <thread>
#include <vector>

namespace {

using Json = nlohmann::json;
using namespace shoal::host;  // NOLINT(google-build-using-namespace)

registry::Login login(const Json& from) {
    return {from.value("user", ""), from.value("password", ""), from.value("identity_token", "")};
}

registry::Asking asking(const Json& command, Json& said) {
    registry::Asking out;
    if (command.contains("login")) out.login = login(command["login"]);
    out.mirror_login = [&command](const std::string& host) -> std::optional<registry::Login> {
        const auto logins = command.value("mirror_logins", Json::object());
        if (!logins.contains(host)) return std::nullopt;
        return login(logins[host]);
    };
    out.insecure = command.value("insecure", false);
    out.patience = std::chrono::seconds{command.value("patience", 60)};
    // Wanted until that file is there.
    out.wanted = [stop = command.value("until", "")] {
        return stop.empty() || !std::filesystem::exists(stop);
    };
    out.say = [&said](const std::string& text) { said.push_back(text); };
    return out;
}

Json run(registry::Registry& client, const Json& command) {
    const registry::Place image{command.at("host"), command.at("repository"),
                                command.value("tag", "")};
    Json said = Json::array();
    const auto how = asking(command, said);
    const auto failed = [&](const shoal::Error& error) {
        return Json{
            {"code", shoal::to_string(error.code)}, {"detail", error.detail}, {"said", said}};
    };
    if (!command.contains("file")) {
        const auto found = client.resolve(image, how);
        if (!found) return failed(found.error());
        return {{"digest", found->digest},
                {"type", found->media_type},
                {"size", found->size},
                {"said", said}};
    }
    const oci::Descriptor blob{command.value("type", ""), command.at("digest"),
                               command.value("size", 0L)};
    const auto done = client.fetch(image, blob, command.at("file"), how);
    if (!done) return failed(done.error());
    return {{"said", said}};
}

// A list runs side by side.
Json answer(registry::Registry& client, const Json& command) {
    if (!command.is_array()) return run(client, command);
    std::vector<Json> out(command.size());
    std::vector<std::thread> threads;
    for (std::size_t i = 0; i < command.size(); ++i) {
        threads.emplace_back([&, i] { out[i] = run(client, command[i]); });
    }
    for (auto& thread : threads) {
        thread.join();
    }
    return out;
}

}  // namespace

int main(int count, char** words) {
    if (count != 4 || sodium_init() < 0) return 2;
    (void)std::signal(SIGPIPE, SIG_IGN);
    registry::Settings settings;
    settings.hosts = words[1];
    settings.docker_certificates = settings.hosts + "-of-docker";
    settings.stalled_after = std::chrono::seconds{std::atoi(words[2])};
    settings.connect_in = std::chrono::milliseconds{std::atoi(words[3])};
    settings.pause = std::chrono::milliseconds{20};
    registry::Registry client{settings};
    for (std::string line; std::getline(std::cin, line);) {
        auto out = answer(client, Json::parse(line));
        rusage used{};
        ::getrusage(RUSAGE_SELF, &used);
        if (out.is_object()) out["memory"] = used.ru_maxrss;  // KiB, at its most
        std::cout << out.dump() << std::endl;
    }
}
