#include "node/host/router/response_filter.h"

#include "node/access/ownership.h"
#include "node/agent/facts.h"
#include "node/api/fields/status_json.h"
#include "node/base/cause.h"
#include "node/host/core/access.h"
#include "node/host/router/answers.h"
#include "node/host/router/job_schema.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr const char* kHiddenText = "(hidden)";

const json& part_of(const json& object, const char* name) {
    static const json kMissing;
    const auto found = object.find(name);
    return found == object.end() ? kMissing : *found;
}

// Alternatives share one rule, which has the restrictions of all of them.
void add_to_rule(const json& schemas, const json& schema, FieldRule& rule) {
    if (!schema.is_object()) return;
    if (const auto target = schema.value("$ref", ""); !target.empty()) {
        add_to_rule(schemas, schemas.at(target.substr(target.rfind('/') + 1)), rule);
    }
    for (const char* list : {"allOf", "anyOf"}) {
        for (const auto& part : part_of(schema, list)) {
            add_to_rule(schemas, part, rule);
        }
    }
    add_to_rule(schemas, part_of(schema, "items"), rule);
    for (const auto& member : part_of(schema, "properties").items()) {
        add_to_rule(schemas, member.value(), rule.members[member.key()]);
    }
    if (const auto& any = part_of(schema, "additionalProperties"); any.is_object()) {
        add_to_rule(schemas, any, rule.members["*"]);
    }
    rule.owner = schema.value("x-owner", rule.owner);
    rule.is_secret |= part_of(schema, "x-confidential") == "whole";
    rule.is_status |= part_of(schema, "x-confidential") == "output";
    rule.is_restricted =
        !rule.owner.empty() || rule.is_secret || rule.is_status ||
        std::ranges::any_of(rule.members, [](const auto& one) { return one.second.is_restricted; });
}

void hide_texts(json& value) {
    if (value.is_structured()) {
        std::for_each(value.begin(), value.end(), hide_texts);
    } else if (value.is_string() && !value.get_ref<const std::string&>().empty()) {
        value = kHiddenText;
    }
}

enum class Visibility : std::uint8_t { None, Redacted, Whole };

Visibility visible_if(bool condition) {
    return condition ? Visibility::Redacted : Visibility::None;
}

class ResponseFilter {
public:
    ResponseFilter(const access::Grant& grant, const ClusterView& cluster)
        : grant_(grant), inventory_(inventory_of(cluster)) {}

    // Returns false if the caller may not see the value at all. `parent` is the enclosing object,
    // and `inherited` its visibility.
    bool apply(const FieldRule& rule, json& value, const json& parent, Visibility inherited) const {
        if (value.is_object()) return apply_to_object(rule, value, inherited);
        if (!value.is_array()) return true;
        auto kept = json::array();
        for (json& item : value) {
            const bool is_shown = rule.owner.empty()
                                      ? apply(rule, item, parent, inherited)
                                      : of_owner(rule.owner, item, parent) != Visibility::None;
            if (is_shown) kept.push_back(std::move(item));
        }
        value = std::move(kept);
        return true;
    }

private:
    bool apply_to_object(const FieldRule& rule, json& object, Visibility visibility) const {
        for (const auto& [name, member] : rule.members) {
            if (member.owner.empty() || !part_of(object, name.c_str()).is_string()) continue;
            visibility = of_owner(member.owner, object[name], object);
            if (visibility == Visibility::None) return false;
        }
        // An object without declared members is opaque, and its route has filtered it.
        if (rule.members.empty()) return true;
        for (auto field = object.begin(); field != object.end();) {
            field = apply_to_field(rule, object, field.key(), visibility) ? std::next(field)
                                                                          : object.erase(field);
        }
        return true;
    }

    bool apply_to_field(const FieldRule& rule, json& object, const std::string& name,
                        Visibility visibility) const {
        auto found = rule.members.find(name);
        if (found == rule.members.end()) found = rule.members.find("*");
        if (found == rule.members.end()) return visibility == Visibility::Whole;
        if (visibility != Visibility::Whole) redact(found->second, object, name);
        return apply(found->second, object[name], object, visibility);
    }

    static void redact(const FieldRule& rule, json& object, const std::string& name) {
        if (rule.is_secret) hide_texts(object[name]);
        if (!rule.is_status) return;
        const auto status = api::status_at(object, name);
        if (status.output().empty()) return;
        object[name] = status.text.substr(0, status.code.output_at) + kHiddenText;
    }

    [[nodiscard]] Visibility of_owner(const std::string& type, const json& value,
                                      const json& parent) const {
        if (!value.is_string()) return Visibility::None;
        const auto& name = value.get_ref<const std::string&>();
        if (type == "service" && part_of(parent, "registered") == true) return Visibility::Whole;
        if (type == "job" || type == "replica" || type == "service") return of_job(name);
        if (type == "volume") return visible_if(access::covers_volume(grant_, inventory_, name));
        if (type == "project") return visible_if(grant_.covers_project(name));
        if (type == "key") return visible_if(grant_.covers_key(name));
        if (type == "entry") return visible_if(covers_entry(name));
        if (type == "subject") return of_event(part_of(parent, "kind"), name);
        return visible_if(type == "warning" && covers_warning(value, parent));
    }

    // `name` is that of a job or of one of its replicas.
    [[nodiscard]] Visibility of_job(const std::string& name) const {
        const auto job = name.substr(0, name.rfind('.'));
        if (!grant_.covers_job(job)) return Visibility::None;
        const bool may_deploy = access::check_job_name(grant_, inventory_.view, job).has_value();
        return may_deploy ? Visibility::Whole : Visibility::Redacted;
    }

    [[nodiscard]] Visibility of_event(const json& kind, const std::string& subject) const {
        if (kind == "conflict") return visible_if(covers_entry(subject));
        if (kind == "slot" || kind == "run" || kind == "release") return of_job(subject);
        // The other kinds quote no command.
        const bool is_shown = kind == "job"
                                  ? grant_.covers_job(subject)
                                  : kind == "member" || kind == "node" || kind == "notice";
        return is_shown ? Visibility::Whole : Visibility::None;
    }

    [[nodiscard]] bool covers_entry(const std::string& key) const {
        const auto name = key.substr(key.find('/') + 1);
        if (key.starts_with(agent::kKvPrefix)) return grant_.covers_key(name);
        if (key.starts_with(agent::kJobPrefix) || key.starts_with(agent::kClaimPrefix)) {
            return grant_.covers_job(name);
        }
        return key.starts_with("node/") || key.starts_with(agent::kServicePrefix) ||
               key.starts_with(agent::kImagePrefix);
    }

    // Members are filtered in alphabetical order, so only the visible details are left. An older
    // node sends none, and its warnings have no known owner.
    [[nodiscard]] bool covers_warning(const json& text, const json& status) const {
        const auto& details = part_of(status, "warning_details");
        return grant_.projects.empty() ||
               std::any_of(details.begin(), details.end(),
                           [&](const json& one) { return part_of(one, "text") == text; });
    }

    const access::Grant& grant_;
    access::Inventory inventory_;
};

}  // namespace

std::map<std::string, FieldRule> response_rules(const RouteTable& table) {
    json schemas = job_schemas();
    std::map<std::string, FieldRule> out;
    for (const Route& route : table.routes()) {
        if (std::string_view{route.operation->method} != "GET") continue;
        const json response = route.response(schemas);
        FieldRule rule;
        add_to_rule(schemas, response, rule);
        if (rule.is_restricted) out.emplace(route.operation->path, std::move(rule));
    }
    return out;
}

http::Response filter_response(const access::Grant& grant, const ClusterView& cluster,
                               const FieldRule& rule, http::Response response) {
    if (response.status >= 300) return response;
    auto body = json::parse(response.body, nullptr, false);
    if (!ResponseFilter{grant, cluster}.apply(rule, body, {}, Visibility::Redacted)) {
        return not_found(
            "there is no job '" + body.value("name", "") + "' in the projects of this access token",
            "shoal ls", Cause::NoSuchJob);
    }
    response.body = answer(body).body;
    return response;
}

}  // namespace shoal::host
