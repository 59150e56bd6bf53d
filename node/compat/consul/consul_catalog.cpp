#include "node/compat/consul/consul_catalog.h"

#include "node/base/ascii.h"
#include "node/catalog/tags.h"
#include "node/compat/consul/consul_nodes.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/router/field_reader.h"
#include "node/platform/http/text.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace shoal::host::consul {
namespace {

using catalog::Check;
using nlohmann::json;

// Traefik reads its settings out of tags, and out of labels in a Compose file: one becomes the
// other.
json tags_of(const catalog::Service& service) {
    json out = catalog::tags_in(service.labels);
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
            {"Type", ""},
            {"Definition", json::object()},
            {"CreateIndex", 1},
            {"ModifyIndex", 1}};
}

json node_check(const json& node, bool is_silent) {
    return check_json(node, "serfHealth", "Serf Health Status", is_silent ? "critical" : "passing",
                      is_silent ? "the node does not answer" : "the node is a member", nullptr);
}

json service_json(const catalog::Service& service, const catalog::Instance& instance,
                  const json& tags) {
    const bool registered = is_registered(instance);
    const bool registered_itself = registered && !service.registered;
    json meta = instance.labels;
    if (!registered) {
        meta = {{"project", std::string{job::project_of(service.name)}},
                {"service", std::string{job::service_of(service.name)}},
                {"replica", instance.slot}};
        for (const auto& door : instance.doors) {
            meta["port-" + std::to_string(door.port.number)] = std::to_string(door.at);
        }
    }
    const auto* door = main_door(instance);
    json out{
        {"ID", listed_id(service, instance)},
        {"Service", registered_itself ? instance.registration->client_name() : plain_name(service)},
        {"Tags", registered ? json(instance.tags) : tags},
        {"Address", instance.address},
        {"Port", door == nullptr ? 0 : door->at},
        {"Meta", std::move(meta)},
        {"Weights", {{"Passing", instance.weight}, {"Warning", 1}}},
        {"EnableTagOverride", false},
        {"Datacenter", kDatacenter},
        {"CreateIndex", 1},
        {"ModifyIndex", 1}};
    const auto further = stored_fields(instance.registration->consul);
    for (const auto* name : {"Weights", "EnableTagOverride", "TaggedAddresses", "Locality"}) {
        if (further.contains(name)) out[name] = further[name];
    }
    return out;
}

// As Go writes a duration that it has read in seconds or milliseconds.
std::string duration_text(std::uint32_t ms) {
    return ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms";
}

void describe_check(const Check& check, json& out) {
    if (!check.name.empty()) out["Name"] = check.name;
    out["Notes"] = check.notes;
    if (check.kind == Check::Kind::Ttl) out["Type"] = "ttl";
    if (check.kind != Check::Kind::Http && check.kind != Check::Kind::Tcp) return;
    const bool is_tcp = check.protocol.empty() || check.protocol == "tls";
    out["Type"] = check.kind == Check::Kind::Http ? "http" : is_tcp ? "tcp" : check.protocol;
    out["Interval"] = duration_text(check.every_ms);
    out["Timeout"] = duration_text(check.timeout_ms);
}

// The node's check first. A replica, and a service without checks, has one that tells its state.
json checks_json(const catalog::Instance& instance, const Entry& entry, bool shows_output) {
    const auto& what = *instance.registration;
    const std::string id = entry.service["ID"];
    const auto name = "Service '" + entry.service["Service"].get<std::string>() + "' check";
    const bool is_silent = is_registered(instance) && what.is_well() && !instance.answers;
    json out = json::array({node_check(entry.node, is_silent)});
    if (what.check.kind != Check::Kind::None) {
        const auto checks = what.checks();
        const auto results = what.check_results();
        for (std::size_t i = 0; i < checks.size(); ++i) {
            out.push_back(check_json(entry.node, what.check_id(i), name,
                                     std::string{catalog::to_string(results[i].health)},
                                     results[i].output, entry.service));
            describe_check(checks[i], out.back());
        }
    } else if (!what.maintenance) {
        const bool has_detail =
            !instance.detail.empty() && (shows_output || is_registered(instance));
        out.push_back(check_json(entry.node, "service:" + id, name, entry.status,
                                 has_detail ? instance.detail : instance.state, entry.service));
    }
    if (!what.maintenance) return out;
    // Spring tells by this name that an instance is out of service, and `consul maint` by this id.
    out.push_back(check_json(entry.node, "_service_maintenance:" + id, "Service Maintenance Mode",
                             "critical", instance.state, entry.service));
    out.back()["Notes"] = what.reason;
    out.back()["Type"] = "maintenance";
    return out;
}

std::string health_of(const catalog::Instance& instance) {
    return !instance.answers ? "critical" : instance.state == "warning" ? "warning" : "passing";
}

bool has_tags(const json& tags, const std::vector<std::string>& wanted) {
    return std::all_of(wanted.begin(), wanted.end(), [&](const std::string& tag) {
        return std::any_of(tags.begin(), tags.end(), [&](const json& own) {
            return lower(own.get<std::string>()) == lower(tag);
        });
    });
}

// The nodes that a selection allows, each made once.
class SelectedNodes {
public:
    SelectedNodes(const Listing& listing, const Selection& selection)
        : listing_(listing), selection_(selection) {}

    // Null: the node is not selected.
    const json& of(const NodeId& id) {
        const auto [at, is_new] = known_.try_emplace(id);
        if (is_new) {
            auto node = node_of(listing_, id);
            if (is_selected(node, selection_)) at->second = std::move(node);
        }
        return at->second;
    }

private:
    const Listing& listing_;
    const Selection& selection_;
    std::map<NodeId, json> known_;
};

}  // namespace

bool is_named(const json& node, const std::string& name) {
    const auto wanted = lower(name);
    return lower(node["Node"].get<std::string>()) == wanted || node["ID"] == wanted;
}

bool is_selected(const json& node, const Selection& selection) {
    if (!selection.node.empty() && !is_named(node, selection.node)) return false;
    const auto& pairs = selection.node_meta;
    return std::all_of(pairs.begin(), pairs.end(), [&](const std::string& pair) {
        const auto colon = std::min(pair.find(':'), pair.size());
        const auto found = node["Meta"].find(pair.substr(0, colon));
        return found != node["Meta"].end() &&
               *found == pair.substr(std::min(colon + 1, pair.size()));
    });
}

std::vector<Entry> entries_of(const Listing& listing, const Selection& selection) {
    SelectedNodes nodes{listing, selection};
    const auto name = lower(selection.service);
    std::vector<Entry> out;
    const auto add = [&](const catalog::Service& service) {
        if (!name.empty() && lower(plain_name(service)) != name) return;
        const auto tags = tags_of(service);
        for (const auto* instance : listed_instances(service, !name.empty())) {
            Entry entry{.node = nodes.of(instance->node), .status = health_of(*instance)};
            if (entry.node.is_null() || (selection.passing && entry.status != "passing")) continue;
            entry.service = service_json(service, *instance, tags);
            if (!has_tags(entry.service["Tags"], selection.tags)) continue;
            entry.checks = checks_json(*instance, entry, selection.shows_output);
            out.push_back(std::move(entry));
        }
    };
    std::ranges::for_each(listing.services(), add);
    if (!name.empty()) std::ranges::for_each(listing.virtual_services(), add);
    std::stable_sort(out.begin(), out.end(), [](const Entry& a, const Entry& b) {
        return a.service["Service"] < b.service["Service"];
    });
    if (selection.near.empty()) return out;
    std::stable_partition(out.begin(), out.end(),
                          [&](const Entry& one) { return is_named(one.node, selection.near); });
    return out;
}

std::vector<Entry> entries_of_nodes(const Listing& listing, const Selection& selection) {
    auto out = entries_of(listing, selection);
    std::set<std::string> listed;
    for (const auto& entry : out) {
        listed.insert(entry.node["ID"].get<std::string>());
    }
    for (const auto& node : nodes_of(listing)) {
        if (listed.contains(node["ID"].get<std::string>()) || !is_selected(node, selection))
            continue;
        const auto place = is_named(node, selection.near) ? out.begin() : out.end();
        out.insert(place, {.node = node, .checks = json::array({node_check(node, false)})});
    }
    return out;
}

json names_of(const Listing& listing, const Selection& selection) {
    SelectedNodes nodes{listing, selection};
    std::map<std::string, std::set<std::string>> out;
    for (const auto& service : listing.services()) {
        const auto name = plain_name(service);
        const auto of_job = tags_of(service).get<std::vector<std::string>>();
        for (const auto* instance : listed_instances(service)) {
            if (nodes.of(instance->node).is_null()) continue;
            const auto& tags = is_registered(*instance) ? instance->tags : of_job;
            out[name].insert(tags.begin(), tags.end());
        }
    }
    return out;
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
    for (const std::string name : {"EnableTagOverride", "TaggedAddresses", "Locality"}) {
        if (service.contains(name)) out["Service" + name] = service[name];
    }
    return out;
}

}  // namespace shoal::host::consul
