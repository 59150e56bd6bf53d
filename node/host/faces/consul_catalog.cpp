#include "node/host/faces/consul_catalog.h"

#include "node/base/version.h"
#include "node/host/daemon/node_views.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host::consul {
namespace {

using nlohmann::json;

constexpr const char* kDatacenter = "dc1";

// An id in the form that clients take for one.
std::string uuid_of(const NodeId& id) {
    auto out = to_hex(id);
    for (const std::size_t at : {20U, 16U, 12U, 8U}) {
        out.insert(at, 1, '-');
    }
    return out;
}

json node_json(const NodeId& id, const std::string& name, const std::string& address,
               const std::string& zone) {
    return {{"ID", uuid_of(id)},
            {"Node", name},
            {"Address", address},
            {"Datacenter", kDatacenter},
            {"TaggedAddresses", {{"lan", address}, {"wan", address}}},
            {"Meta", zone.empty() ? json::object() : json{{"zone", zone}}},
            {"CreateIndex", 1},
            {"ModifyIndex", 1}};
}

// Traefik reads its settings out of tags, and out of labels in a Compose file: one becomes the
// other.
json tags_of(const catalog::Service& service) {
    json out = json::array();
    auto said = label_of(service, "consul.tags");
    for (std::string_view rest = said; !rest.empty();) {
        const auto comma = std::min(rest.find(','), rest.size());
        if (comma > 0) out.push_back(std::string{rest.substr(0, comma)});
        rest.remove_prefix(std::min(comma + 1, rest.size()));
    }
    for (const auto& [name, value] : service.labels) {
        if (name.starts_with("traefik.")) out.push_back(name + "=" + value);
    }
    return out;
}

json check_json(const json& node, const std::string& id, const std::string& name,
                const std::string& status, const std::string& output, const json& service) {
    return {{"Node", node["Node"]},
            {"CheckID", id},
            {"Name", name},
            {"Status", status},
            {"Notes", ""},
            {"Output", output},
            {"ServiceID", service.is_null() ? json("") : service["ID"]},
            {"ServiceName", service.is_null() ? json("") : service["Service"]},
            {"ServiceTags", service.is_null() ? json::array() : service["Tags"]},
            {"Definition", json::object()},
            {"CreateIndex", 1},
            {"ModifyIndex", 1}};
}

Entry entry_of(const catalog::Service& service, const catalog::Instance& instance, const json& tags,
               const std::string& name) {
    Entry out;
    out.node = node_json(instance.node, instance.node_name, instance.address, instance.zone);
    json meta = instance.labels;
    if (!service.registered) {
        meta = {{"project", std::string{job::project_of(service.name)}},
                {"service", std::string{job::service_of(service.name)}},
                {"replica", instance.slot}};
        for (const auto& door : instance.doors) {
            meta["port-" + std::to_string(door.port.number)] = std::to_string(door.at);
        }
    }
    const auto* door = main_door(instance);
    out.service = {{"ID", service.registered ? instance.slot : name + "-" + instance.slot},
                   {"Service", name},
                   {"Tags", service.registered ? json(instance.tags) : tags},
                   {"Address", instance.address},
                   {"Port", door == nullptr ? 0 : door->at},
                   {"Meta", std::move(meta)},
                   {"Weights", {{"Passing", instance.weight}, {"Warning", 1}}},
                   {"EnableTagOverride", false},
                   {"CreateIndex", 1},
                   {"ModifyIndex", 1}};
    out.status = !instance.answers             ? "critical"
                 : instance.state == "warning" ? "warning"
                                               : "passing";
    const std::string id = out.service["ID"];
    // Spring tells by this name that an instance is out of service, and `consul maint` by this id.
    const bool resting = instance.state == catalog::kInMaintenance;
    out.checks = {check_json(out.node, "serfHealth", "Serf Health Status", "passing",
                             "the node is a member", nullptr),
                  check_json(out.node, (resting ? "_service_maintenance:" : "service:") + id,
                             resting ? "Service Maintenance Mode" : "Service '" + name + "' check",
                             out.status, instance.detail.empty() ? instance.state : instance.detail,
                             out.service)};
    return out;
}

// As serf numbers them.
int status_of(Standing standing) {
    constexpr int kAlive = 1;
    constexpr int kLeft = 3;
    constexpr int kFailed = 4;
    if (standing == Standing::Left) return kLeft;
    return present(standing) ? kAlive : kFailed;
}

// `consul members` ends in a panic without the tags.
json member_json(const std::string& name, const Endpoint& at, Standing standing) {
    return {{"Name", name},
            {"Addr", at.ip},
            {"Port", at.port},
            {"Status", status_of(standing)},
            {"Tags", {{"role", "consul"}, {"dc", kDatacenter}, {"vsn", "2"}}}};
}

}  // namespace

json self_of(const agent::Agent& agent) {
    const auto name = display_name(agent, agent.self());
    const auto self = agent.membership().find(agent.self());
    return {
        {"Config",
         {{"Datacenter", kDatacenter},
          {"PrimaryDatacenter", kDatacenter},
          {"NodeName", name},
          {"NodeID", uuid_of(agent.self())},
          {"Server", true},
          {"Version", build_version()}}},
        {"Member", member_json(name, self ? self->claim.endpoint : Endpoint{}, Standing::Alive)},
        {"Stats", {{"build", {{"version", build_version()}}}}},
        {"Meta", json::object()}};
}

json members_of(const agent::Agent& agent) {
    json out = json::array();
    for (const auto& member : agent.membership().members()) {
        out.push_back(member_json(display_name(agent, member.claim.about), member.claim.endpoint,
                                  member.standing));
    }
    return out;
}

json nodes_of(const agent::Agent& agent) {
    json out = json::array();
    const auto& facts = agent.placement().view().facts;
    for (const auto& member : agent.membership().members()) {
        const auto& id = member.claim.about;
        if (!present(member.standing)) continue;
        const auto known = facts.find(id);
        out.push_back(node_json(id, display_name(agent, id), member.claim.endpoint.ip,
                                known == facts.end() ? "" : known->second.zone));
    }
    return out;
}

std::vector<Entry> entries_of(const Services& services, const std::string& name) {
    std::vector<Entry> out;
    for (const auto& service : services) {
        const auto own = plain_name(service);
        if (!name.empty() && own != name) continue;
        const auto tags = tags_of(service);
        for (const auto& instance : service.instances) {
            out.push_back(entry_of(service, instance, tags, own));
        }
    }
    std::stable_sort(out.begin(), out.end(), [](const Entry& a, const Entry& b) {
        return a.service["Service"] < b.service["Service"];
    });
    return out;
}

json names_of(const Services& services) {
    std::map<std::string, std::set<std::string>> tags{{"consul", {}}};
    for (const auto& service : services) {
        if (service.instances.empty()) continue;
        auto& own = tags[plain_name(service)];
        for (const auto& tag : tags_of(service)) {
            own.insert(tag.get<std::string>());
        }
        for (const auto& instance : service.instances) {
            own.insert(instance.tags.begin(), instance.tags.end());
        }
    }
    return tags;
}

json flat(const Entry& entry) {
    auto out = entry.node;
    out["NodeMeta"] = std::exchange(out["Meta"], nullptr);
    out.erase("Meta");
    const auto& service = entry.service;
    out["ServiceID"] = service["ID"];
    out["ServiceName"] = service["Service"];
    out["ServiceTags"] = service["Tags"];
    out["ServiceAddress"] = service["Address"];
    out["ServicePort"] = service["Port"];
    out["ServiceMeta"] = service["Meta"];
    out["ServiceWeights"] = service["Weights"];
    out["ServiceEnableTagOverride"] = false;
    return out;
}

}  // namespace shoal::host::consul
