// A request with many kinds of fields, for the tests and the fuzz target of node/api/fields.
#pragma once

// The structs of endpoints/ that follow this header must still only declare their tables.
#include "node/api/fields/table.h"
#pragma push_macro("SHOAL_SCHEMA")
#include "node/api/fields/definitions.h"
#pragma pop_macro("SHOAL_SCHEMA")

namespace shoal::api {

struct SampleQuery {
    std::string name{};
    bool all = false;
    bool force = false;
    std::uint32_t count = 0;
    std::uint32_t wait_ms = 0;
    std::optional<std::uint16_t> limit{};
    std::optional<std::uint64_t> hint{};

    bool operator==(const SampleQuery&) const = default;
};

template <>
inline Table table_of(SampleQuery& value) {
    return {.rows = {ROW(name).names(Owner::Job).if_set(), ROW(all).if_set(),
                     ROW(force).spelled(Row::Flag::Digit).if_set(), ROW(count).at_most(9).if_set(),
                     ROW(wait_ms).duration().if_set(), ROW(limit).expects("a small number"),
                     ROW(hint).tolerant().undescribed()}};
}

struct SampleRequest {
    SampleQuery query{};
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::map<std::string, std::optional<std::uint32_t>> weights{};
    std::vector<SampleQuery> steps{};

    bool operator==(const SampleRequest&) const = default;
};

template <>
inline Table table_of(SampleRequest& value) {
    return {.rows = {FLAT(query), ROW(tags).confidential().if_set(), ROW(labels).if_set(),
                     ROW(weights).if_set(), ROW(steps).if_set()}};
}

}  // namespace shoal::api
