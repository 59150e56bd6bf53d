// Secrets that are stored in the cluster by name (`shoal secret put`), as a job refers to them. The
// job never holds a value: a node reads it each time it starts a container.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/job/files.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::job {

struct SecretMount {
    std::string source{};  // the name of the secret
    std::string target{};  // in the container
    std::uint32_t uid = 0;
    std::uint32_t gid = 0;
    std::uint32_t mode = 0444;
    std::string container{};  // of a pod; empty: the main container
    bool user_owned = false;  // See File.
    Rest rest{};
    friend bool operator==(const SecretMount&, const SecretMount&) = default;

    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()
};

auto fields(Is<SecretMount> auto& v) {
    return std::tie(v.source, v.target, v.uid, v.gid, v.mode, v.container, v.user_owned, v.rest);
}

inline constexpr std::size_t kSecretBytesMax = std::size_t{64} * 1024;
inline constexpr std::size_t kSecretMountsMax = 64;
inline constexpr std::size_t kSecretNameMax = 128;
// shoal keeps its own secrets below this prefix. No job and no client can name them.
inline constexpr std::string_view kReservedSecretPrefix = "shoal/";

// Returns why a user cannot give a secret that name, or an empty string.
[[nodiscard]] std::string secret_name_error(std::string_view name);

// Returns an absolute path unchanged, and any other below /run/secrets.
[[nodiscard]] std::string secret_target(const std::string& target);

// Returns what is wrong with the secrets of a container that also has `files`, or an empty string.
[[nodiscard]] std::string fault_of(const std::vector<SecretMount>& secrets,
                                   const std::vector<File>& files);

[[nodiscard]] std::vector<std::string> secret_names(const std::vector<SecretMount>& secrets);

[[nodiscard]] std::size_t text_size(const std::vector<SecretMount>& secrets);

}  // namespace shoal::job
