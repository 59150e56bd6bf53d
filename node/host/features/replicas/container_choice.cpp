#include "node/host/features/replicas/container_choice.h"

#include "node/job/pod.h"

namespace shoal::host {

Result<std::string> chosen_container(const Call& call, const std::string& job) {
    const auto name = call.request.query.find("container");
    if (name == call.request.query.end()) return std::string{};
    const auto& view = call.member().cluster().view();
    const job::Spec* in_force = view.spec(job);
    if (in_force == nullptr) return name->second;
    auto key = job::container_key(*in_force, name->second);
    if (key) return key;
    auto of_failed_release = job::container_key(*view.wish(job), name->second);
    return of_failed_release ? of_failed_release : key;
}

}  // namespace shoal::host
