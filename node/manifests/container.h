// One container of a pod. Its parts are read in environment.cpp, volumes.cpp, probes.cpp and
// security.cpp.
#pragma once

#include "node/manifests/workload.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::manifests {

struct Volume {
    job::Mount mount{};  // without a target
    // The content of a ConfigMap or its like, by relative path.
    std::optional<std::map<std::string, job::File>> files{};
};

// What the containers of a pod have in common.
struct Pod {
    const Inventory& inventory;
    Workload& workload;
    std::uint32_t grace_ms = 0;
    std::map<std::string, Volume> volumes{};
    std::vector<Field> texts_like_templates{};
};

// Returns the container as a template of its own.
[[nodiscard]] job::Template read_container(const Field& container, Pod& pod);

// `serviceAccountName`, or its older form.
[[nodiscard]] Field account_field(const Field& spec);

// Sets the environment, the entrypoint and the command.
void read_environment(const Field& container, Pod& pod, job::Template& out);

// Replaces each $(NAME) of a known variable, and $$ by $.
[[nodiscard]] std::string expand_variables(const Field& text, const TextMap& variables);

// The value of a `fieldRef`. It contains a template if only the replica's node knows it.
[[nodiscard]] std::optional<std::string> field_value(const Field& reference, const Pod& pod);
[[nodiscard]] bool is_replica_template(const std::string& text);

// The value of a `resourceFieldRef`. `container` is the default for its `containerName`.
[[nodiscard]] std::optional<std::string> resource_value(const Field& reference,
                                                        const std::string& container,
                                                        const Pod& pod);

[[nodiscard]] std::map<std::string, Volume> read_volumes(const Pod& pod);
void read_mounts(const Field& container, const Pod& pod, job::Template& out);

void read_probes(const Field& container, job::Template& out);
void read_lifecycle(const Field& container, const Pod& pod, job::Template& out);

// Applies the security contexts of the container and the pod.
void read_security(const Field& container, Pod& pod, job::ProcessWish& out);
[[nodiscard]] TextMap read_sysctls(const Field& spec);

}  // namespace shoal::manifests
