// Floating addresses.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct AddressNode {
    std::string node{};
    std::string state{};    // "fit", "unfit", "ineligible", "checking" or "absent"
    std::string problem{};  // It follows the name of the node.
    std::string target{};   // with a provider
};

SHOAL_SCHEMA("AddressNode", AddressNode, ROW(node), ROW(state), ROW(problem), ROW(target));

struct FloatingAddress {
    std::string address{};
    std::vector<std::string> constraints{};
    std::string provider{};
    bool unwitnessed = false;
    bool external = false;
    std::string state{};  // "up", "moving", "split", "conflict" or "down"
    std::string node{};
    std::string since{};
    std::string note{};  // what needs attention
    std::vector<AddressNode> nodes{};
};

SHOAL_SCHEMA("FloatingAddress", FloatingAddress, ROW(address), ROW(constraints), ROW(provider),
             ROW(unwitnessed), ROW(external), ROW(state), ROW(node), ROW(since), ROW(note),
             ROW(nodes));

inline constexpr Endpoint<std::vector<FloatingAddress>> kListAddresses{
    "GET", "/v1/addresses", Permission::Administer, "lists the floating addresses"};

struct TakenAddress {
    std::string address{};
};

SHOAL_FIELDS(TakenAddress, ROW(address));

inline constexpr Endpoint<TakenAddress, Empty> kTakeAddress{
    "POST",
    "/v1/addresses/{name}/take",
    Permission::Administer,
    "begins to move a floating address to this node",
    {Who::Holder}};

struct AddressSettings {
    std::vector<std::string> constraints{};
    std::string provider{};
    bool unwitnessed = false;
    bool external = false;
};

SHOAL_FIELDS(AddressSettings, ROW(constraints).optional(), ROW(provider).optional(),
             ROW(unwitnessed).optional(), ROW(external).optional());

struct WrittenAddress {
    Written written{};
    std::string address{};
};

SHOAL_FIELDS(WrittenAddress, FLAT(written), ROW(address));

inline constexpr Endpoint<WrittenAddress, AddressSettings, CreateQuery> kPutAddress{
    "PUT", "/v1/addresses/{name}", Permission::Administer,
    "adds a floating address, or replaces its settings"};

inline constexpr Endpoint<WrittenAddress, None, WriteQuery> kRemoveAddress{
    "DELETE", "/v1/addresses/{name}", Permission::Administer, "removes a floating address"};

}  // namespace shoal::api
