// The key-value store.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct ValueFacts {
    std::string key{};
    std::uint64_t generation = 0;
    std::string author{};
    std::string at{};
    bool conflict = false;
};

SHOAL_SCHEMA("ValueFacts", ValueFacts, ROW(key).names(Owner::Key), ROW(generation), ROW(author),
             ROW(at), ROW(conflict));

struct ValueLine : ValueFacts {
    std::uint64_t size = 0;
};

SHOAL_SCHEMA("ValueLine", ValueLine, BASE(ValueFacts), ROW(size));

struct ValueListQuery {
    std::string prefix{};
};

SHOAL_FIELDS(ValueListQuery, ROW(prefix));

inline constexpr Endpoint<std::vector<ValueLine>, None, ValueListQuery> kListValues{
    "GET", "/v1/kv", Permission::ListKeys, "lists the keys of the key-value store"};

// At most one field is set. A value that is not UTF-8 needs base64.
struct ValueContent {
    std::optional<std::string> value{};
    std::optional<std::string> value_base64{};
};

SHOAL_FIELDS(ValueContent, ROW(value), ROW(value_base64));

struct StoredValue : ValueFacts, ValueContent {};

SHOAL_FIELDS(StoredValue, BASE(ValueFacts), BASE(ValueContent));

inline constexpr Endpoint<StoredValue> kShowValue{"GET", "/v1/kv/{key}", Permission::UseKey,
                                                  "returns a value"};

struct PastValue {
    std::uint64_t generation = 0;
    std::string author{};
    std::string at{};
    bool deleted = false;
    bool current = false;
    ValueContent content{};  // empty if the value is forgotten, or the version deletes the key
};

SHOAL_SCHEMA("PastValue", PastValue, ROW(generation), ROW(author), ROW(at), ROW(deleted),
             ROW(current), FLAT(content));

inline constexpr Endpoint<std::vector<PastValue>> kShowValueHistory{
    "GET", "/v1/history/{key}", Permission::UseKey,
    "returns the current and earlier versions of a value"};

struct PutValueQuery {
    CreateQuery create{};
    std::optional<std::uint64_t> if_generation{};
};

SHOAL_FIELDS(PutValueQuery, FLAT(create), ROW(if_generation).expects("a number; 0 for a new key"));

struct WrittenKey {
    Written written{};
    std::string key{};
};

SHOAL_FIELDS(WrittenKey, FLAT(written), ROW(key));

inline constexpr Endpoint<WrittenKey, ValueContent, PutValueQuery> kPutValue{
    "PUT", "/v1/kv/{key}", Permission::UseKey, "writes a value"};

inline constexpr Endpoint<WrittenKey, None, WriteQuery> kDeleteValue{
    "DELETE", "/v1/kv/{key}", Permission::UseKey, "removes a value"};

}  // namespace shoal::api
