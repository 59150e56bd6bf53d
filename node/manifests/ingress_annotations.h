// The annotations of an Ingress. Those of a proxy may guard a route, so each of them is supported,
// known to be harmless, or refused.
#pragma once

#include "node/job/route.h"
#include "node/manifests/field.h"

#include <optional>

namespace shoal::manifests {

struct IngressSettings {
    job::Route route{.tls = job::RouteTls::Off};  // what all routes of the Ingress have in common
    std::optional<Field> rewrite_target{};
    bool uses_regex = false;
    bool issues_certificates = false;  // A controller would create the TLS Secrets.
};

[[nodiscard]] IngressSettings read_ingress_annotations(const Field& annotations);

// Refuses a class whose name suggests that its routes are not public.
void report_ingress_class(const Field& name);

}  // namespace shoal::manifests
