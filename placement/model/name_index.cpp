#include "placement/model/name_index.h"

#include <algorithm>
#include <bit>
#include <vector>

namespace shoal::placement {
namespace {

// Two names overlap if one is listed under a key that the other looks up.
struct NameKeys {
    std::vector<std::string> listed{};
    std::vector<std::string> looked_up{};
};

NameKeys keys_of_host(const std::string& host) {
    NameKeys out{{"host " + host}, {"host " + host, "host *." + host.substr(host.find('.') + 1)}};
    if (const auto parent = job::parent_of_replica_name(host); !parent.empty()) {
        out.listed.push_back("one replica " + parent);
        out.looked_up.push_back("all replicas " + parent);
    }
    return out;
}

NameKeys keys_of_service(const std::string& name) {
    constexpr std::size_t kDnsNameMax = 253;
    NameKeys out{{"service " + name}, {"service " + name, "below " + name}};
    if (name.size() > kDnsNameMax) return out;
    for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
        out.listed.push_back("below " + name.substr(dot + 1));
        out.looked_up.push_back("service " + name.substr(dot + 1));
    }
    return out;
}

NameKeys keys_of_name(const job::ServedName& served) {
    const auto& name = served.name;
    if (served.kind == job::NameKind::Host) return keys_of_host(name);
    if (served.kind == job::NameKind::Service) return keys_of_service(name);
    return {{"all replicas " + name}, {"one replica " + name, "host *." + name}};
}

template <class Key>
void change_count(std::map<Key, int>& counts, const Key& key, int change) {
    const auto entry = counts.try_emplace(key).first;
    entry->second += change;
    if (entry->second <= 0) counts.erase(entry);
}

}  // namespace

void NameIndex::count(const std::string& name, const job::Spec& spec, int change) {
    for (const auto& served : job::served_names(spec)) {
        for (const auto& key : keys_of_name(served).listed) {
            change_count(names_, {key, name}, change);
        }
    }
    for (const auto& wish : spec.container.ports) {
        if (const auto span = job::wanted_host_ports(wish)) count(name, *span, change);
    }
}

void NameIndex::count(const std::string& name, const Claim& claim, int change) {
    for (const auto& span : published_spans(claim)) {
        count(name, span, change);
    }
    for (const auto& served : single_served_ports(claim)) {
        count(name, job::span_of(served.port.protocol, served.host_port), change);
    }
}

void NameIndex::count(const std::string& name, const job::PortSpan& span, int change) {
    change_count(ports_, {std::bit_ceil(span.size()), span.first, span.last, name}, change);
}

void NameIndex::add_jobs_at(const std::string& key, std::set<std::string>& out) const {
    for (auto at = names_.lower_bound({key, ""}); at != names_.end() && at->first.first == key;
         ++at) {
        out.insert(at->first.second);
    }
}

std::set<std::string> NameIndex::at_host(const std::string& host) const {
    std::set<std::string> out;
    add_jobs_at("host " + host, out);
    return out;
}

std::set<std::string> NameIndex::overlapping(const job::ServedName& served) const {
    std::set<std::string> out;
    for (const auto& key : keys_of_name(served).looked_up) {
        add_jobs_at(key, out);
    }
    return out;
}

std::set<std::string> NameIndex::at_ports(const job::PortSpan& span) const {
    std::set<std::string> out;
    const std::uint32_t first = span.first;
    for (std::uint32_t size = 1; size <= 65'536; size *= 2) {
        const auto end = ports_.lower_bound({size, span.last + 1U});
        for (auto at = ports_.lower_bound({size, first - std::min(first, size)}); at != end; ++at) {
            if (at->first.last >= first) out.insert(at->first.job);
        }
    }
    return out;
}

}  // namespace shoal::placement
