#include "node/agent/address_records.h"

#include "node/agent/facts.h"
#include "node/base/wire.h"

#include <algorithm>
#include <utility>

namespace shoal::agent {
namespace {

struct PublishedName {
    std::string name{};
    std::uint32_t address = 0;
    bool is_retired = false;
};

auto fields(Is<PublishedName> auto& v) {
    return std::tie(v.name, v.address, v.is_retired);
}

struct AddressRecord {
    std::vector<PublishedName> names{};
};

auto fields(Is<AddressRecord> auto& v) {
    return std::tie(v.names);
}

// Most nodes publish the same bytes for a project, which are then decoded only once.
struct SharedRecord {
    Blob bytes{};
    std::vector<NodeId> nodes{};
};

void add_shared_record(std::vector<SharedRecord>& all, const NodeId& node, const Blob& bytes) {
    auto same = std::ranges::find(all, bytes, &SharedRecord::bytes);
    if (same == all.end()) same = all.insert(same, SharedRecord{bytes});
    same->nodes.push_back(node);
}

// Returns the records by project, for the projects whose names begin with `start`.
std::map<std::string, std::vector<SharedRecord>> address_records(store::StoreView store,
                                                                 const placement::View& view,
                                                                 const std::string& start) {
    std::map<std::string, std::vector<SharedRecord>> out;
    const auto prefix = std::string{kVirtualAddressPrefix} + start;
    for (const NodeId& node : address_publishers(view)) {
        const auto* log = node == view.self ? &store.own_log() : store.log(node);
        if (log == nullptr) continue;
        for (auto at = log->records().lower_bound(prefix);
             at != log->records().end() && at->first.starts_with(prefix); ++at) {
            if (at->second.record.tombstone) continue;
            add_shared_record(out[at->first.substr(kVirtualAddressPrefix.size())], node,
                              at->second.record.value);
        }
    }
    return out;
}

std::shared_ptr<const AddressVotes> count_address_votes(const std::vector<SharedRecord>& records) {
    auto out = std::make_shared<AddressVotes>();
    for (const auto& [bytes, nodes] : records) {
        for (const auto& [name, one] : read_address_record(bytes.view())) {
            (*out)[name][one.address] += static_cast<std::uint32_t>(nodes.size());
        }
    }
    return out;
}

void add_disagreements(const std::string& project, const std::vector<SharedRecord>& records,
                       const placement::View& view, std::vector<AddressDisagreement>& out) {
    const auto is_present = [&](const NodeId& node) { return view.is_present(node); };
    std::map<std::string, std::pair<std::uint32_t, NodeId>> seen;
    for (const auto& [bytes, nodes] : records) {
        const auto node = std::ranges::find_if(nodes, is_present);
        if (node == nodes.end()) continue;
        for (const auto& [name, one] : read_address_record(bytes.view())) {
            if (one.retired != 0) continue;
            const auto& [address, other] = seen.try_emplace(name, one.address, *node).first->second;
            if (address != one.address) out.push_back({project, name, other, *node});
        }
    }
}

}  // namespace

Bytes write_address_record(const ProjectAddresses& addresses) {
    constexpr std::size_t kBytesPerName = 16;  // at most, besides the name itself
    AddressRecord record;
    std::size_t size = 0;
    for (const auto& [name, one] : addresses) {
        size += name.size() + kBytesPerName;
        if (size > store::kValueBytesMax) break;
        record.names.push_back({name, one.address, one.retired != 0});
    }
    return wire::encode(record);
}

ProjectAddresses read_address_record(ByteView bytes) {
    const auto record = wire::decode<AddressRecord>(bytes).value_or(AddressRecord{});
    ProjectAddresses out;
    for (const PublishedName& one : record.names) {
        out[one.name] = {one.address, one.is_retired ? 1U : 0U};
    }
    return out;
}

std::set<NodeId> address_publishers(const placement::View& view) {
    std::set<NodeId> out{view.self};
    for (const auto& [node, facts] : view.facts) {
        if (!view.has_left(node)) out.insert(node);
    }
    return out;
}

void update_published(PublishedAddresses& published, store::StoreView store,
                      const placement::View& view, const std::set<std::string>* changed) {
    const std::set<std::string> all{""};
    if (changed == nullptr) published.projects.clear();
    for (const std::string& start : changed == nullptr ? all : *changed) {
        published.projects.erase(start);
        for (const auto& [project, records] : address_records(store, view, start)) {
            published.projects[project] = count_address_votes(records);
        }
    }
}

std::vector<AddressDisagreement> address_disagreements(store::StoreView store,
                                                       const placement::View& view) {
    std::vector<AddressDisagreement> out;
    for (const auto& [project, records] : address_records(store, view, "")) {
        if (records.size() > 1) add_disagreements(project, records, view, out);
    }
    return out;
}

}  // namespace shoal::agent
