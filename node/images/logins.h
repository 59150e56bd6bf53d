// Logins at registries that somebody asked this node to keep: in a file that is encrypted with the
// disk key, and never in what nodes replicate.
#pragma once

#include "node/base/result.h"
#include "node/images/registry/registry.h"
#include "node/platform/identity/disk_key.h"

#include <map>
#include <string>
#include <utility>

namespace shoal::host::images {

struct KeptLogin {
    registry::Login login{};
    bool insecure = false;  // as `shoal login --insecure` asked
};

class Logins {
public:
    using ByHost = std::map<std::string, KeptLogin>;

    // A file that is not there yet holds none.
    Logins(std::string path, SharedDiskKey key) : path_(std::move(path)), key_(std::move(key)) {}

    // Denied, Malformed, Refused, Io: the file cannot be used, and what puts it right.
    [[nodiscard]] Result<ByHost> all() const;
    [[nodiscard]] Result<void> keep(const std::string& host, const KeptLogin& login);
    [[nodiscard]] Result<void> forget(const std::string& host);

private:
    [[nodiscard]] Result<void> write(const ByHost& logins) const;

    std::string path_;
    SharedDiskKey key_;
};

}  // namespace shoal::host::images
