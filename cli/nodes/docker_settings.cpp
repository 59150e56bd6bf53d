#include "cli/nodes/docker_settings.h"

#include "cli/text/text.h"
#include "node/api/default_registry.h"

#include <fmt/format.h>

#include <string>

namespace shoal::cli {
namespace {

// The entries of the list `key` whose hosts containerd's settings do not mention. Insecure
// registries on loopback need no setting.
std::vector<std::string> only_docker_has(const MachineFacts& facts, const char* key) {
    auto out = texts_at(parse_json(facts.docker_settings).value_or(Json{}), key);
    std::erase_if(out, [&](const std::string& entry) {
        const auto scheme = entry.find("://");
        const auto rest = entry.substr(scheme == std::string::npos ? 0 : scheme + 3);
        const auto host = rest.substr(0, rest.find('/'));
        const bool is_local = host.starts_with("127.") || host.starts_with("localhost:");
        return (is_local && scheme == std::string::npos) ||
               facts.registry_hosts.find(host) != std::string::npos;
    });
    return out;
}

}  // namespace

std::vector<Check> docker_settings_checks(const MachineFacts& facts) {
    std::vector<Check> out;
    const auto check = [&](const char* name, const char* key, const std::string& fix) {
        const auto entries = only_docker_has(facts, key);
        if (entries.empty()) return;
        out.push_back({name, Check::State::Warning,
                       fmt::format("shoal does not use {} of /etc/docker/daemon.json: {}", key,
                                   join(entries, ", ")),
                       fix});
    };
    check("mirrors", "registry-mirrors",
          fmt::format("add [host.\"URL\"] to /etc/containerd/certs.d/{}/hosts.toml",
                      api::kDefaultRegistry));
    check("insecure", "insecure-registries",
          "shoal login --insecure HOST, or server = \"http://HOST\" in "
          "/etc/containerd/certs.d/HOST/hosts.toml");
    return out;
}

}  // namespace shoal::cli
