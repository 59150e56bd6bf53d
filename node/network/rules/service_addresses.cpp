#include "node/network/rules/service_addresses.h"

#include <nlohmann/json.hpp>

namespace shoal::network {

using nlohmann::json;

std::optional<Ipv4> ServiceMemory::find(const std::string& project,
                                        const std::string& service) const {
    const auto names = addresses.find(project);
    if (names == addresses.end() || !names->second.contains(service)) return std::nullopt;
    return Ipv4{names->second.at(service).address};
}

std::string write_memory(const ServiceMemory& memory) {
    json addresses = json::array();
    for (const auto& [project, names] : memory.addresses) {
        for (const auto& [name, one] : names)
            addresses.push_back({project, name, to_string(Ipv4{one.address}), one.retired});
    }
    json members = json::array();
    for (const Ipv4 member : memory.members)
        members.push_back(to_string(member));
    return json{{"addresses", std::move(addresses)}, {"members", std::move(members)}}.dump() + "\n";
}

ServiceMemory read_memory(const std::string& text) {
    try {
        const json in = json::parse(text);
        ServiceMemory out;
        for (const json& entry : in.at("addresses")) {
            const auto address = parse_ipv4(entry.at(2).get<std::string>());
            if (!address) continue;
            out.addresses[entry.at(0).get<std::string>()][entry.at(1).get<std::string>()] = {
                address->value, entry.size() > 3 ? entry.at(3).get<std::uint64_t>() : 0};
        }
        for (const json& entry : in.at("members")) {
            if (const auto member = parse_ipv4(entry.get<std::string>()))
                out.members.push_back(*member);
        }
        return out;
    } catch (const json::exception&) {
        return {};
    }
}

agent::AddressRange range_of(const Subnet& subnet) {
    return {subnet.base.value, static_cast<std::uint32_t>(subnet.size())};
}

std::vector<std::string> give_addresses(ServiceMemory& memory, const Subnet& range,
                                        const std::vector<Project>& projects,
                                        const agent::PublishedAddresses& published) {
    agent::WantedNames wanted;
    for (const Project& project : projects) {
        auto& names = wanted[project.name];
        for (const Service& service : project.services)
            names.insert(service.name);
    }
    return agent::assign_virtual_addresses(memory.addresses, range_of(range), wanted, published);
}

}  // namespace shoal::network
