// How what two files say of one key becomes one value: a table of the keys that are not simply
// merged, after the specification's "Merge and override".
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/yaml/value.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::compose {

enum class Merging : std::uint8_t {
    Plain,     // maps key by key, lists one behind the other; of anything else the later stays
    Later,     // the later stays whole, also where it says nothing
    Settings,  // {NAME: VALUE} or [NAME=VALUE]: of each name the later value
    Names,     // {NAME: {...}} or [NAME]: as maps
    Items,     // a list, one item alone, or a map of {NAME: ITEM}: as lists
    Build,     // {context: FOLDER} or FOLDER: as maps
    Driver     // as maps where both name one driver, else the later stays
};

struct MergeRule {
    std::string_view pattern{};  // as in KeyRule
    Merging merging = Merging::Plain;
    // What an item of a list is about: of two of one subject the later stays.
    std::string (*subject)(const Value& item) = nullptr;
};

[[nodiscard]] const MergeRule& merge_rule(const Path& path);

}  // namespace shoal::compose
