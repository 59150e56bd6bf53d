// What `nft -j list ...` answers, as far as it matters here. Pure; the text is the program's.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/rules.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::network {

// What `nft -j list chains` says.
struct ChainsListing {
    bool ours = false;                    // our table has chains
    bool services = false;                // and that of services
    bool connections = false;             // and that of connections
    std::vector<ForeignChain> foreign{};  // where packets must be accepted as well
    // Forward chains of others that we leave alone, "inet site pass": those whose policy is to
    // drop, and those whose last rule may say so.
    std::vector<std::string> may_block{};
    std::vector<std::string> to_look_at{};
};

[[nodiscard]] Result<ChainsListing> read_chains(std::string_view text, const Names& names);

// True if the last rule drops or rejects all that comes to it. `text` is what `nft -j list chain
// FAMILY TABLE NAME` says.
[[nodiscard]] Result<bool> refuses_the_rest(std::string_view text);

// What `nft -j list table ip NAME` says.
struct TableListing {
    Comments comments{};
    std::vector<Mapping> mappings{};  // sorted
    std::vector<Ipv4> members{};      // sorted
};

[[nodiscard]] Result<TableListing> read_table(std::string_view text);

// Our rules in a chain, as `nft -j -a list chain ip filter NAME` says.
struct TaggedRules {
    std::vector<std::uint64_t> handles{};
    bool accepts_from = false;  // packets from our links
    bool accepts_to = false;
};

[[nodiscard]] Result<TaggedRules> read_tagged(std::string_view text, const Names& names);

// What is missing or too much, in words; empty: nothing. Both lists are sorted.
[[nodiscard]] std::vector<std::string> differences(const TableListing& found,
                                                   const std::vector<Mapping>& mappings,
                                                   const std::vector<Ipv4>& members);

// Whether two listings have the same objects, whatever their handles and their order.
[[nodiscard]] bool has_same_objects(std::string_view one, std::string_view other);

}  // namespace shoal::network
