#include "node/host/features/services/known_services.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/base/ascii.h"
#include "node/host/router/field_reader.h"
#include "node/job/plain_name.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host {

std::string first_virtual_address(const catalog::Registration& what) {
    if (what.eureka.find("\"vipAddress\"") == std::string::npos) return {};
    const auto list = stored_fields(what.eureka).value("vipAddress", nlohmann::json{});
    const auto text = list.is_string() ? list.get<std::string>() : std::string{};
    auto first = lower(std::string{trim(std::string_view{text}.substr(0, text.find(',')))});
    return first == lower(what.client_name()) ? std::string{} : first;
}

std::vector<catalog::Lease> leases_in(const ClusterView& cluster, const std::string& id) {
    return catalog::leases_in(agent::facts_below(cluster.store(), cluster.self(),
                                                 std::string{agent::kServicePrefix} + id));
}

void drop_hidden_by_jobs(const placement::View& view, Services& services) {
    std::erase_if(services, [&](const catalog::Service& service) {
        return service.registered && !jobs_named(view, service.name).empty();
    });
}

Services virtual_services(const placement::View& view, const Services& services) {
    std::map<std::string, std::vector<catalog::Instance>> by_name;
    for (const auto& service : services) {
        for (const auto& one : service.registered ? service.instances : service.self_registered) {
            const auto name = first_virtual_address(*one.registration);
            if (!name.empty()) by_name[name].push_back(one);
        }
    }
    Services out;
    for (auto& [name, instances] : by_name) {
        out.push_back({.name = name, .registered = true, .instances = std::move(instances)});
    }
    drop_hidden_by_jobs(view, out);
    return out;
}

std::vector<std::string> service_prefixes() {
    return {std::string{agent::kClaimPrefix}, std::string{agent::kJobPrefix},
            std::string{agent::kServicePrefix}, "node/"};
}

std::string plain_name(const catalog::Service& service) {
    return service.registered ? service.name : job::plain_name_of(service.name, service.labels);
}

std::vector<const catalog::Instance*> listed_instances(const catalog::Service& service,
                                                       bool with_portless) {
    const bool of_job = !service.registered && service.self_registered.empty();
    std::vector<const catalog::Instance*> out;
    for (const auto& instance :
         service.self_registered.empty() ? service.instances : service.self_registered) {
        if (with_portless || !of_job || !instance.doors.empty()) out.push_back(&instance);
    }
    return out;
}

bool is_registered(const catalog::Instance& instance) {
    return !instance.registration->id.empty();
}

std::string listed_id(const catalog::Service& service, const catalog::Instance& instance) {
    return is_registered(instance) ? instance.slot : plain_name(service) + "-" + instance.slot;
}

std::string label_of(const catalog::Service& service, const std::string& name) {
    const auto found = service.labels.find(name);
    return found == service.labels.end() ? std::string{} : found->second;
}

}  // namespace shoal::host
