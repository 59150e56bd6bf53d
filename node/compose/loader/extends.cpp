#include "node/compose/loader/extends.h"

#include "node/compose/loader/findings.h"
#include "node/compose/loader/merge.h"
#include "node/compose/loader/paths.h"

#include <algorithm>
#include <string_view>

namespace shoal::compose {
namespace {

constexpr std::size_t kWayMax = 64;

void erase_member(Value& map, std::string_view key) {
    std::erase_if(map.members, [&](const Member& member) { return member.key == key; });
}

std::string suggestion_among(const Value& services, const std::string& name) {
    std::vector<std::string_view> names;
    for (const auto& member : services.members) {
        names.push_back(member.key);
    }
    return suggestion(name, names);
}

}  // namespace

void Extending::resolve(Value& root) {
    const auto* found = root.find("services");
    if (found == nullptr || found->kind != Value::Kind::Map) return;
    const bool any =
        std::any_of(found->members.begin(), found->members.end(),
                    [](const Member& service) { return is_said(at(service.value, "extends")); });
    if (!any) return;
    services_.emplace("", *found);
    for (auto& group : root.members) {
        if (group.key != "services") continue;
        for (auto& service : group.value.members) {
            if (!is_said(at(service.value, "extends"))) continue;
            auto value = whole({"", service.key}, service.mark);
            if (value) service.value = std::move(*value);
        }
    }
}

std::optional<Value> Extending::whole(const Place& place, Mark asked) {
    const auto known = done_.find(place);
    if (known != done_.end()) return known->second;
    if (std::find(way_.begin(), way_.end(), place) != way_.end()) {
        problems_.add(asked, "extends: " + shown_way(place) + ": circular reference");
        return std::nullopt;
    }
    if (way_.size() >= kWayMax) {
        problems_.add(asked, "extends: the chain is longer than 64 services");
        return std::nullopt;
    }
    way_.push_back(place);
    auto out = own(place, asked);
    if (out && is_said(at(*out, "extends"))) {
        const auto named = base_of(place, at(*out, "extends"));
        auto base = named ? whole(named->place, named->mark) : std::nullopt;
        if (base) {
            settle(*base);
            erase_member(*out, "extends");
            const auto mark = out->mark;
            merge(*base, std::move(*out), {"services", place.second}, problems_);
            base->mark = mark;
        }
        out = std::move(base);
    }
    if (out && !documents_.charge(*out, asked)) out.reset();
    way_.pop_back();
    return done_.emplace(place, std::move(out)).first->second;
}

// What a service says itself.
std::optional<Value> Extending::own(const Place& place, Mark asked) {
    const auto& [path, name] = place;
    const auto* services = services_of(path, asked);
    if (services == nullptr) return std::nullopt;
    const auto* found = services->find(name);
    if (found == nullptr) {
        if (problems_.is_full()) return std::nullopt;
        const auto file = path.empty() ? "this file" : documents_.shown_name(path);
        problems_.add(asked, "extends: " + shown(name) + " is not a service of " + file +
                                 suggestion_among(*services, name));
        return std::nullopt;
    }
    auto out = *found;
    if (path.empty()) return out;
    if (!documents_.interpolate(out, variables_)) return std::nullopt;
    lead_from(out, {"services", name}, folder_of(path));
    return out;
}

// Reads `extends`: the name of a service, or {service, file}.
std::optional<Extending::Base> Extending::base_of(const Place& place, const Value& extends) {
    if (extends.is_scalar()) return Base{{place.first, extends.text}, extends.mark};
    const Path path{"services", place.second, "extends"};
    check_keys(extends, path, problems_);
    const auto& service = at(extends, "service");
    const auto& file = at(extends, "file");
    if (!is_said(service) || !service.is_scalar() || !file.is_scalar()) {
        problems_.unfit(extends, to_string(path),
                        "{service: NAME}, with 'file: PATH' if the service is in another file");
        return std::nullopt;
    }
    if (!is_said(file) || file.text.empty()) return Base{{place.first, service.text}, service.mark};
    if (services_of(file.text, file.mark) == nullptr) return std::nullopt;
    return Base{{file.text, service.text}, service.mark};
}

const Value* Extending::services_of(const std::string& path, Mark asked) {
    auto found = services_.find(path);
    if (found == services_.end()) {
        std::optional<Value> services;
        for (const auto& root : documents_.open(path, asked, "extends")) {
            if (!services) services.emplace();
            merge(*services, at(root, "services"), {"services"}, problems_);
        }
        found = services_.emplace(path, std::move(services)).first;
    }
    return found->second ? &*found->second : nullptr;
}

std::string Extending::shown_way(const Place& end) const {
    std::string out;
    for (auto it = std::find(way_.begin(), way_.end(), end); it != way_.end(); ++it) {
        out += shown(it->second) + " extends ";
    }
    return out + shown(end.second);
}

}  // namespace shoal::compose
