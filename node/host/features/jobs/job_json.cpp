#include "node/host/features/jobs/job_json.h"

#include "node/agent/file_content.h"
#include "node/api/content.h"
#include "node/api/job_json.h"
#include "node/api/limits.h"
#include "node/api/replicas.h"
#include "node/job/port_range.h"
#include "node/job/shares.h"
#include "node/platform/sys/secret.h"

#include <algorithm>
#include <string_view>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr const char* kLabelOfComposeProject = "shoal.project";

static_assert(api::kReplicasMax == job::kReplicasMax);
static_assert(api::kJobTextMax == job::kSpecTextMax);

// A mark to know a content by. That of a secret has this node's salt in it.
void tell_mark(const job::File& file, nlohmann::ordered_json& out) {
    static const std::uint64_t kSalt = random_u64();
    const auto view = file.content.view();
    const std::string_view bytes{reinterpret_cast<const char*>(view.data()), view.size()};
    out["size"] = file.size();
    out["digest"] = view.size() != file.size() ? std::string{}  // Its content is not here.
                    : file.secret              ? api::salted_digest_of(bytes, kSalt)
                                               : api::digest_of(bytes);
}

// The digest lets `up` see whether the password has changed.
void hide_mount_password(json& mount) {
    static const std::uint64_t kSalt = random_u64();
    const std::string options = mount.value("options", "");
    const auto password = job::share_password(options);
    if (password.empty()) return;
    mount["options"] = job::hide_share_password(options);
    mount["digest"] = api::salted_digest_of(password, kSalt);
}

bool is_implied_port(const job::PortWish& wish) {
    return wish.reach == job::PortReach::Implied;
}

job::Spec with_single_ports(job::Spec spec) {
    std::erase_if(spec.container.ports, is_implied_port);
    job::expand_port_ranges(spec);
    return spec;
}

}  // namespace

bool lists_single_ports(const job::Spec& spec) {
    const auto& ports = spec.container.ports;
    std::size_t count = 0;
    for (const job::PortWish& wish : ports) {
        if (!is_implied_port(wish)) count += job::port_count(wish);
    }
    return count <= job::kPortsMax && std::ranges::any_of(ports, job::is_range) &&
           spec.container.labels.contains(kLabelOfComposeProject);
}

json to_json(const job::Spec& spec) {
    json out = lists_single_ports(spec) ? api::to_json(with_single_ports(spec), tell_mark)
                                        : api::to_json(spec, tell_mark);
    for (json& mount : out["mounts"]) {
        hide_mount_password(mount);
    }
    return out;
}

json to_json(job::Spec spec, store::StoreView store) {
    for (job::File& file : spec.container.files) {
        if (!file.is_stored()) continue;
        file.content = agent::stored_content(file.stored, store).value_or(Blob{});
    }
    return to_json(spec);
}

api::Resources view_resources(const job::Resources& resources) {
    return {static_cast<double>(resources.cpu_milli) / 1000.0, resources.memory_bytes};
}

const char* to_word(job::Health health) {
    switch (health) {
        case job::Health::None:
            return "none";
        case job::Health::Starting:
            return "starting";
        case job::Health::Healthy:
            return "healthy";
        case job::Health::Unhealthy:
            return "unhealthy";
        case job::Health::NotReady:
            return "not_ready";
    }
    return "none";
}

}  // namespace shoal::host
