#include "node/compose/loader/merge.h"

#include "node/compose/loader/merge_rules.h"

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::compose {
namespace {

Value named_map(const Value& like) {
    Value out{Value::Kind::Map, like.mark};
    out.earlier = like.earlier;
    return out;
}

// [NAME=VALUE] -> {NAME: VALUE}; of a name that stands twice the last counts.
void settings_to_map(Value& value) {
    if (value.kind != Value::Kind::List) return;
    auto out = named_map(value);
    std::map<std::string, std::size_t> places;
    for (auto& item : value.items) {
        const auto equals = item.text.find('=');
        Member member{item.text.substr(0, equals), item.mark, {Value::Kind::Null, item.mark}};
        if (equals != std::string::npos) {
            member.value = {Value::Kind::Text, item.mark, item.text.substr(equals + 1)};
        }
        member.value.earlier = item.earlier;
        const auto [place, fresh] = places.emplace(member.key, out.members.size());
        if (fresh) {
            out.members.push_back(std::move(member));
        } else {
            out.members[place->second] = std::move(member);
        }
    }
    value = std::move(out);
}

// [NAME] -> {NAME: }. The short form of `depends_on` means the one condition it has to name.
void names_to_map(Value& value, bool of_dependencies) {
    if (value.kind != Value::Kind::List) return;
    auto out = named_map(value);
    for (const auto& item : value.items) {
        if (out.find(item.text) != nullptr) continue;
        Member member{item.text, item.mark, {Value::Kind::Null, item.mark}};
        if (of_dependencies) {
            member.value.kind = Value::Kind::Map;
            member.value.members.push_back(
                {"condition", item.mark, {Value::Kind::Text, item.mark, "service_started"}});
        }
        out.members.push_back(std::move(member));
    }
    value = std::move(out);
}

// ITEM -> [ITEM], {NAME: ITEM} -> [NAME=ITEM]
void to_list(Value& value) {
    if (value.kind == Value::Kind::List || !is_said(value)) return;
    Value out{Value::Kind::List, value.mark};
    out.earlier = value.earlier;
    if (value.is_scalar()) {
        value.earlier = Value::Earlier::Merged;
        out.items.push_back(std::move(value));
    }
    for (auto& member : value.members) {
        to_list(member.value);
        for (const auto& one : member.value.items) {
            out.items.emplace_back(Value::Kind::Text, one.mark, member.key + "=" + one.text);
        }
    }
    value = std::move(out);
}

void folder_to_map(Value& build) {
    if (!build.is_scalar() || !is_said(build)) return;
    auto out = named_map(build);
    const auto mark = build.mark;
    build.earlier = Value::Earlier::Merged;
    out.members.push_back({"context", mark, std::move(build)});
    build = std::move(out);
}

bool name_two_drivers(const Value& a, const Value& b) {
    const auto* one = a.find("driver");
    const auto* other = b.find("driver");
    return one != nullptr && other != nullptr && one->text != other->text;
}

class Merge {
public:
    Merge(Path path, Problems& problems) : path_(std::move(path)), problems_(problems) {}

    void values(Value& into, Value later) {
        const auto& rule = merge_rule(path_);
        if (later.earlier != Value::Earlier::Merged || rule.merging == Merging::Later) {
            into = std::move(later);
            return;
        }
        if (!is_said(later)) return;
        if (!is_said(into)) {
            into = std::move(later);
            return;
        }
        to_one_form(into, rule.merging);
        to_one_form(later, rule.merging);
        const bool other_driver = rule.merging == Merging::Driver && name_two_drivers(into, later);
        if (into.kind == Value::Kind::Map && later.kind == Value::Kind::Map && !other_driver) {
            maps(into, std::move(later), rule.merging == Merging::Settings);
        } else if (into.kind == Value::Kind::List && later.kind == Value::Kind::List &&
                   rule.subject != nullptr) {
            lists(into, std::move(later), rule.subject);
        } else if (into.is_scalar() || later.is_scalar() || into.kind == later.kind) {
            into = std::move(later);
        } else {
            problems_.add(later.mark, to_string(path_) + ": " + std::string{name_of(later.kind)} +
                                          " cannot be merged with " +
                                          std::string{name_of(into.kind)} +
                                          " from an earlier file; use the same form in both, or "
                                          "put '!override' before this one");
        }
    }

private:
    void to_one_form(Value& value, Merging merging) const {
        if (merging == Merging::Settings) settings_to_map(value);
        if (merging == Merging::Names) names_to_map(value, path_.back() == "depends_on");
        if (merging == Merging::Items) to_list(value);
        if (merging == Merging::Build) folder_to_map(value);
    }

    // `settings`: a name alone has a meaning of its own, and takes the place of an earlier value.
    void maps(Value& into, Value later, bool settings) {
        std::map<std::string, std::size_t> places;
        for (std::size_t i = 0; i < into.members.size(); ++i) {
            places.emplace(into.members[i].key, i);
        }
        for (auto& member : later.members) {
            const auto found = places.find(member.key);
            if (found == places.end()) {
                into.members.push_back(std::move(member));
                continue;
            }
            auto& there = into.members[found->second];
            if (settings) {
                there = std::move(member);
                continue;
            }
            path_.push_back(member.key);
            const auto mark = member.value.mark;
            values(there.value, std::move(member.value));
            if (there.value.mark == mark) there.mark = member.mark;
            path_.pop_back();
        }
    }

    // The later of two of one subject takes the place of the earlier.
    static void lists(Value& into, Value later, std::string (*subject)(const Value&)) {
        std::map<std::string, std::vector<std::size_t>> places;
        for (std::size_t i = 0; i < later.items.size(); ++i) {
            places[subject(later.items[i])].push_back(i);
        }
        std::vector<bool> taken(later.items.size());
        std::vector<Value> out;
        for (auto& item : into.items) {
            const auto found = places.find(subject(item));
            if (found == places.end()) {
                out.push_back(std::move(item));
                continue;
            }
            for (const auto place : found->second) {
                if (!taken[place]) out.push_back(std::move(later.items[place]));
                taken[place] = true;
            }
        }
        for (std::size_t i = 0; i < later.items.size(); ++i) {
            if (!taken[i]) out.push_back(std::move(later.items[i]));
        }
        into.items = std::move(out);
    }

    Path path_;
    Problems& problems_;
};

}  // namespace

void merge(Value& into, Value later, Path path, Problems& problems) {
    Merge{std::move(path), problems}.values(into, std::move(later));
}

void settle(Value& value) {
    value.earlier = Value::Earlier::Merged;
    std::erase_if(value.items,
                  [](const Value& item) { return item.earlier == Value::Earlier::Removed; });
    std::erase_if(value.members, [](const Member& member) {
        return member.value.earlier == Value::Earlier::Removed;
    });
    for (auto& item : value.items) {
        settle(item);
    }
    for (auto& member : value.members) {
        settle(member.value);
    }
}

}  // namespace shoal::compose
