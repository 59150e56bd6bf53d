#include "node/job/secrets.h"

#include "node/job/mounts.h"
#include "node/job/provider_name.h"

#include <set>
#include <utility>

namespace shoal::job {

std::string secret_name_error(std::string_view name) {
    if (name.size() <= kSecretNameMax && is_volume_name(name)) return {};
    const auto quoted = "'" + std::string{name.substr(0, 64)} + "'";
    if (is_provider_secret(name)) return quoted + " is reserved for a provider";
    if (name.starts_with(kReservedSecretPrefix)) {
        return quoted + " is reserved: shoal keeps its own secrets below 'shoal/'";
    }
    return quoted +
           " is not a valid name of a secret; expected 1 to 128 letters, digits, '_', '.' and '-', "
           "beginning with a letter or digit";
}

std::string secret_target(const std::string& target) {
    return target.starts_with('/') ? target : "/run/secrets/" + target;
}

std::string fault_of(const std::vector<SecretMount>& secrets, const std::vector<File>& files) {
    if (secrets.empty()) return {};
    if (secrets.size() > kSecretMountsMax) return "secrets: more than 64 entries";
    std::set<std::pair<std::string, std::string>> targets;
    for (const File& file : files) {
        targets.emplace(file.container, file.target);
    }
    for (const SecretMount& secret : secrets) {
        if (const auto why = secret_name_error(secret.source); !why.empty()) {
            return "secrets: " + why;
        }
        const auto where = "secrets: '" + secret.target.substr(0, 64) + "': ";
        if (!is_plain_path(secret.target) || secret.target.ends_with('/')) {
            return where + "the target must be an absolute file path, without '.' and '..'";
        }
        if (secret.mode > 0777) return where + "the mode must be 0 to 0777, in octal";
        if (!targets.emplace(secret.container, secret.target).second)
            return where + "is listed twice";
    }
    return {};
}

std::vector<std::string> secret_names(const std::vector<SecretMount>& secrets) {
    std::set<std::string> names;
    for (const SecretMount& secret : secrets) {
        names.insert(secret.source);
    }
    return {names.begin(), names.end()};
}

std::size_t text_size(const std::vector<SecretMount>& secrets) {
    std::size_t out = 0;
    for (const SecretMount& secret : secrets) {
        out += secret.source.size() + secret.target.size();
    }
    return out;
}

}  // namespace shoal::job
