#include "node/network/dns/propagation.h"

#include "node/network/dns/records.h"
#include "node/network/dns/server.h"
#include "node/platform/sys/lowered_limit.h"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <sstream>
#include <thread>

namespace shoal::host::dns {
namespace {

using Addresses = std::vector<std::string>;
using OwnedData = std::unique_ptr<ldns_rdf, decltype(&ldns_rdf_deep_free)>;

// The last answer of a server counts, so a lost packet cannot hide that it lacks a value.
enum class TxtState : std::uint8_t { Unknown, Lacking, Present };
using NameServers = std::map<std::string, TxtState>;  // by address

// Returns the first response of up to three servers, or an empty packet.
Packet query_servers(const Addresses& servers, const std::string& name, ldns_rr_type type,
                     std::uint16_t flags = 0) {
    const std::unique_ptr<ldns_resolver, decltype(&ldns_resolver_deep_free)> resolver{
        ldns_resolver_new(), &ldns_resolver_deep_free};
    ldns_resolver_set_timeout(resolver.get(), {2, 0});
    ldns_resolver_set_retry(resolver.get(), 2);
    ldns_resolver_set_random(resolver.get(), false);
    for (const auto& server : servers) {
        const auto kind =
            server.find(':') == std::string::npos ? LDNS_RDF_TYPE_A : LDNS_RDF_TYPE_AAAA;
        const OwnedData address{ldns_rdf_new_frm_str(kind, server.c_str()), &ldns_rdf_deep_free};
        if (!address || ldns_resolver_nameserver_count(resolver.get()) == 3) continue;
        ldns_resolver_push_nameserver(resolver.get(), address.get());
    }
    const OwnedData owner{name_data(name), &ldns_rdf_deep_free};
    ldns_pkt* response = nullptr;
    ldns_resolver_send(&response, resolver.get(), owner.get(), type, LDNS_RR_CLASS_IN, flags);
    return Packet{response != nullptr ? response : ldns_pkt_new()};
}

// The data of the matching records in all sections. Names have no final dot, and texts no quotes.
std::vector<std::string> record_texts(const Packet& packet, const std::string& name,
                                      ldns_rr_type type) {
    std::vector<std::string> out;
    for (const auto section : {ldns_pkt_answer, ldns_pkt_authority, ldns_pkt_additional}) {
        for (std::size_t i = 0; i < ldns_rr_list_rr_count(section(packet.get())); ++i) {
            const auto* one = ldns_rr_list_rr(section(packet.get()), i);
            if (ldns_rr_get_type(one) != type || text_of(ldns_rr_owner(one)) != name) continue;
            const std::unique_ptr<char, decltype(&std::free)> text{
                ldns_rdf2str(ldns_rr_rdf(one, 0)), &std::free};
            if (text) out.emplace_back(trim(text.get(), "\"."));
        }
    }
    return out;
}

Packet query_resolver(const std::string& name, ldns_rr_type type) {
    std::ostringstream configuration;
    configuration << std::ifstream{"/etc/resolv.conf"}.rdbuf();
    Addresses resolvers;
    for (const auto& server : servers_in(configuration.str(), {})) {
        resolvers.push_back(server.ip);
    }
    return query_servers(resolvers, name, type, LDNS_RD);
}

Addresses name_servers_in(const Packet& packet, const std::string& zone) {
    Addresses out;
    for (const auto& server : record_texts(packet, zone, LDNS_RR_TYPE_NS)) {
        auto found = record_texts(packet, lower(server), LDNS_RR_TYPE_A);
        if (found.empty()) found = addresses_in(query_resolver(server, LDNS_RR_TYPE_A));
        if (found.empty()) found = addresses_in(query_resolver(server, LDNS_RR_TYPE_AAAA));
        out.insert(out.end(), found.begin(), found.end());
    }
    return out;
}

std::string parent_name(const std::string& name) {
    const auto dot = name.find('.');
    return dot == std::string::npos ? "" : name.substr(dot + 1);
}

std::pair<std::string, Addresses> enclosing_zone(std::string name) {
    for (; !name.empty(); name = parent_name(name)) {
        auto servers = name_servers_in(query_resolver(name, LDNS_RR_TYPE_NS), name);
        if (!servers.empty()) return {name, std::move(servers)};
    }
    return {};
}

// With split DNS, the resolver and the parent zone name entirely different servers. The zone then
// has two views, and the provider changes only one of them.
std::vector<NameServers> zone_views(const std::string& name) {
    const auto [zone, local] = enclosing_zone(name);
    const auto parents = enclosing_zone(parent_name(zone)).second;
    const auto delegated = name_servers_in(query_servers(parents, zone, LDNS_RR_TYPE_NS), zone);
    const bool is_split =
        !delegated.empty() && std::ranges::find_first_of(local, delegated) == local.end();
    std::vector<NameServers> out(is_split ? 2 : 1);
    for (const auto& server : local) {
        out.front().try_emplace(server);
    }
    for (const auto& server : delegated) {
        out.back().try_emplace(server);
    }
    return out;
}

// Returns the state of the whole view, and appends the servers that lack a value.
TxtState poll_view(NameServers& servers, const std::string& name,
                   const std::vector<std::string>& values, Addresses& lacking) {
    auto out = TxtState::Unknown;
    for (auto& [address, state] : servers) {
        const auto response = query_servers({address}, name, LDNS_RR_TYPE_TXT);
        const auto texts = record_texts(response, name, LDNS_RR_TYPE_TXT);
        const auto is_there = [&](const auto& value) {
            return std::ranges::count(texts, value) != 0;
        };
        if (ldns_pkt_aa(response.get())) {
            state = std::ranges::all_of(values, is_there) ? TxtState::Present : TxtState::Lacking;
        }
        if (state == TxtState::Lacking) lacking.push_back(address);
        if (state == TxtState::Lacking || out == TxtState::Unknown) out = state;
    }
    return out;
}

}  // namespace

Result<void> await_txt(const std::string& name, const std::vector<std::string>& values,
                       const std::function<bool()>& is_wanted) {
    const auto has_waited = [start = std::chrono::steady_clock::now()](std::size_t seconds) {
        const std::chrono::seconds limit{static_cast<std::int64_t>(lowered_in_tests(seconds))};
        return std::chrono::steady_clock::now() - start >= limit;
    };
    for (auto views = zone_views(name);; std::this_thread::sleep_for(std::chrono::seconds{1})) {
        Addresses lacking;
        for (auto& view : views) {
            const auto state = poll_view(view, name, values, lacking);
            if (state == TxtState::Present) return {};
            if (state == TxtState::Unknown && has_waited(120)) return {};
        }
        if (is_wanted() && !has_waited(480)) continue;
        return fail(Errc::TimedOut,
                    "the TXT record " + name +
                        " has not reached these name servers: " + join(lacking, ", "));
    }
}

}  // namespace shoal::host::dns
