// The annotations of an Ingress. Those of a proxy may guard a route, so each of them is supported,
// known to be harmless, or refused.
#pragma once

#include "node/job/route.h"
#include "node/manifests/inventory.h"

#include <optional>

namespace shoal::manifests {

struct IngressSettings {
    job::Route route{.tls = job::RouteTls::Off};  // what all routes of the Ingress have in common
    std::optional<Field> rewrite_target{};
    bool uses_regex = false;
    bool issues_certificates = false;  // A controller would create the TLS Secrets.
    TextMap secrets{};  // the contents of the route's password file, by its stored name
};

[[nodiscard]] IngressSettings read_ingress_annotations(const Field& annotations,
                                                       const Inventory& inventory);

// If the name of the class suggests a private network, a route without `allow` admits only that.
void read_ingress_class(const Field& name, job::Route& route);

}  // namespace shoal::manifests
