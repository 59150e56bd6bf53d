// The names that one container is told before those of the cluster.
#pragma once

#include "node/catalog/zone.h"

#include <optional>
#include <set>
#include <string>

namespace shoal::host::dns {

struct Near {
    std::string hosts{};     // the text of its /etc/hosts, which is searched for each question
    catalog::Zone zone{};    // names with several addresses
    std::string project{};   // web.shop.DOMAIN is the same to it as web
    bool walled_in = false;  // nothing is asked elsewhere for it: a name can carry secrets out
    // No other server is asked for these names. One with a leading dot stands for all below it.
    std::set<std::string> reserved{};
    friend bool operator==(const Near&, const Near&) = default;

    // `name` is in lower case. Returns nothing if the container has no such name.
    [[nodiscard]] std::optional<catalog::Records> find(const std::string& name,
                                                       const std::string& domain) const;

    [[nodiscard]] bool reserves(const std::string& name) const;
};

}  // namespace shoal::host::dns
