// The objects of the manifests, each with its kind, name and namespace.
#pragma once

#include "node/manifests/documents.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::manifests {

inline constexpr std::string_view kWorkloadKinds =
    "Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Pod Job CronJob";

// The finding about a Helm hook that is left out begins with these words.
inline constexpr std::string_view kSkippedHook = "it is a Helm hook for ";

struct Object {
    std::string kind;  // "KIND.GROUP" if the group is not one of Kubernetes' own
    std::string name;
    std::string name_space;  // It may be empty.
    Field root;

    // Returns the metadata. From then on, unknown fields of the root and the metadata are errors.
    [[nodiscard]] Field open() const;

    // The events of the annotation `helm.sh/hook`, in lower case.
    [[nodiscard]] std::vector<std::string> helm_events() const;
};

struct Objects {
    std::vector<Object> all{};
    std::string name_space{};          // that of the workloads
    std::vector<Object> helm_tests{};  // They are not among `all`, and have not been reported.
};

// As with `kubectl apply`, an object replaces an earlier one of the same kind and name, and an
// object without a namespace joins that of the others. Helm's hooks for deletion and rollback
// are reported and left out.
[[nodiscard]] Objects read_objects(const Documents& documents, Report& report);

// Accepts the fields that all metadata may have.
void accept_metadata(const Field& metadata);

// Reports the annotations of metadata as ignored, and refuses those that may isolate or guard.
void report_annotations(const Field& metadata, bool is_of_workload = false);

// Whether the text is a valid name of a Service, a container or a namespace.
[[nodiscard]] bool is_dns_label(std::string_view text);
inline constexpr std::string_view kDnsLabelRule = "1 to 63 lower-case letters, digits and '-'";

}  // namespace shoal::manifests
