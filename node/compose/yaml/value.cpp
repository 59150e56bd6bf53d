#include "node/compose/yaml/value.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <utility>

namespace shoal::compose {
Value::Value() = default;

Value::Value(Kind its_kind, Mark its_mark, std::string its_text)
    : kind(its_kind), mark(its_mark), text(std::move(its_text)) {}

bool Value::is_truth(bool wanted) const {
    if (kind != Kind::Truth && kind != Kind::Text) return false;
    return parse_bool(text) == wanted;
}

const Value* Value::find(std::string_view key) const {
    for (const auto& member : members) {
        if (member.key == key) return &member.value;
    }
    return nullptr;
}

const Value& at(const Value& value, std::string_view key) {
    static const Value nothing{};
    const auto* found = value.find(key);
    return found == nullptr ? nothing : *found;
}

bool is_said(const Value& value) {
    return value.kind != Value::Kind::Null;
}

bool is_empty_text(const Value& value) {
    return value.kind == Value::Kind::Text && value.text.empty();
}

bool say_the_same(const Value& a, const Value& b) {
    return a.is_scalar() == b.is_scalar() && a.text == b.text &&
           std::equal(a.items.begin(), a.items.end(), b.items.begin(), b.items.end(),
                      say_the_same) &&
           std::equal(a.members.begin(), a.members.end(), b.members.begin(), b.members.end(),
                      [](const Member& one, const Member& other) {
                          return one.key == other.key && say_the_same(one.value, other.value);
                      });
}

std::size_t cost_of(const Value& value) {
    std::size_t out = kNodeCost + value.text.size();
    for (const auto& item : value.items) {
        out += cost_of(item);
    }
    for (const auto& member : value.members) {
        out += kNodeCost + member.key.size() + cost_of(member.value);
    }
    return out;
}

std::string_view name_of(Value::Kind kind) {
    switch (kind) {
        case Value::Kind::Null:
            return "an empty value";
        case Value::Kind::Truth:
            return "a boolean";
        case Value::Kind::Integer:
        case Value::Kind::Decimal:
            return "a number";
        case Value::Kind::Text:
            return "a string";
        case Value::Kind::List:
            return "a list";
        case Value::Kind::Map:
            return "a map";
    }
    return "an empty value";
}

}  // namespace shoal::compose
