#include "node/host/router/response_filter.h"

#include "node/access/ownership.h"
#include "node/agent/facts.h"
#include "node/host/core/access.h"
#include "node/host/router/answers.h"
#include "node/host/router/public_text.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

struct FilterScope {
    const access::Grant& grant;
    const access::Inventory& inventory;
};

// An item of a list that is a string counts as the value of any field.
std::string item_field(const json& item, const char* field) {
    if (item.is_string()) return item.get<std::string>();
    const auto found = item.find(field);
    return found != item.end() && found->is_string() ? found->get<std::string>() : std::string{};
}

bool shows_job(const FilterScope& scope, const json& item) {
    return scope.grant.covers_job(item_field(item, "job"));
}

bool shows_named_job(const FilterScope& scope, const json& item) {
    return scope.grant.covers_job(item_field(item, "name"));
}

bool shows_service(const FilterScope& scope, const json& item) {
    return item.value("registered", false) || shows_named_job(scope, item);
}

bool shows_volume(const FilterScope& scope, const json& item) {
    return access::covers_volume(scope.grant, scope.inventory, item_field(item, "volume"));
}

// A warning about a volume begins with "volume NAME.INDEX: ", and one about a route with "a route
// of JOB: ".
bool shows_warning(const FilterScope& scope, const json& item) {
    constexpr std::string_view kAboutVolume = "volume ";
    auto text = item.is_string() ? item.get<std::string>() : std::string{};
    for (const std::string_view about : {"a route of ", "a conflict of "}) {
        if (!text.starts_with(about)) continue;
        return scope.grant.covers_job(text.substr(0, text.find(':')).substr(about.size()));
    }
    if (const auto end = text.find(" hides the registered "); end != std::string::npos) {
        return scope.grant.covers_job(
            text.substr(0, end).erase(0, std::string_view{"job "}.size()));
    }
    if (!text.starts_with(kAboutVolume)) return true;
    text.erase(0, kAboutVolume.size());
    return access::covers_volume(scope.grant, scope.inventory,
                                 text.substr(0, text.rfind('.', text.find(' '))));
}

bool shows_volume_replica(const FilterScope& scope, const json& item) {
    const auto slot = item_field(item, "slot");
    return scope.grant.covers_job(slot.substr(0, slot.rfind('.')));
}

bool shows_key(const FilterScope& scope, const json& item) {
    return scope.grant.covers_key(item_field(item, "key"));
}

bool shows_project(const FilterScope& scope, const json& item) {
    return scope.grant.covers_project(item_field(item, "project"));
}

// The subject is a key of the cluster state.
bool shows_entry(const FilterScope& scope, const json& item) {
    const auto key = item_field(item, "subject");
    const auto name = key.substr(key.find('/') + 1);
    if (key.starts_with(agent::kKvPrefix)) return scope.grant.covers_key(name);
    if (key.starts_with(agent::kJobPrefix) || key.starts_with(agent::kClaimPrefix)) {
        return scope.grant.covers_job(name);
    }
    return key.starts_with("node/") || key.starts_with(agent::kServicePrefix) ||
           key.starts_with(agent::kImagePrefix);
}

bool shows_event(const FilterScope& scope, const json& item) {
    const auto kind = item_field(item, "kind");
    if (kind == "conflict") return shows_entry(scope, item);
    if (kind == "job" || kind == "slot" || kind == "run" || kind == "release") {
        return scope.grant.covers_job(item_field(item, "subject"));
    }
    return kind == "member" || kind == "node" || kind == "notice";
}

// These fields of a job or a replica can contain a password, or let the reader guess one.
bool is_confidential_field(std::string_view field) {
    return field == "environment" || field == "command" || field == "entrypoint" ||
           field == "test" || field == "check" || field == "check_output" || field == "digest" ||
           field == "request_headers";
}

void hide_confidential(json& value, bool is_confidential) {
    if (is_confidential && value.is_string() && !value.get_ref<const std::string&>().empty()) {
        value = std::string{kHiddenText};
    }
    if (!value.is_structured()) return;
    for (auto at = value.begin(); at != value.end(); ++at) {
        hide_confidential(
            *at, is_confidential || (value.is_object() && is_confidential_field(at.key())));
    }
}

// These fields of a replica, a run or a release can quote a command or its output.
bool is_status_text_field(std::string_view field) {
    return field == "detail" || field == "summary" || field == "reason" || field == "sentence";
}

void shorten_status_texts(json& value) {
    if (!value.is_structured()) return;
    for (auto at = value.begin(); at != value.end(); ++at) {
        const auto field = value.is_object() ? std::string_view{at.key()} : std::string_view{};
        if (is_status_text_field(field) && at->is_string()) {
            *at = public_text(at->get_ref<const std::string&>());
        } else if (field != "labels") {
            shorten_status_texts(*at);
        }
    }
}

// `name` is that of a job or of one of its replicas.
bool may_see_variables(const FilterScope& scope, const std::string& name) {
    const auto job = name.substr(0, name.rfind('.'));
    return access::check_job_name(scope.grant, scope.inventory.view, job).has_value();
}

// Redacts a job, or an item of a list that names its job or its replica.
void redact_job(const FilterScope& scope, json& item) {
    const char* field = item.contains("job") ? "job" : item.contains("slot") ? "slot" : "name";
    if (may_see_variables(scope, item_field(item, field))) return;
    hide_confidential(item, false);
    shorten_status_texts(item);
}

// The text of these events is "SUBJECT: STATUS".
void redact_event(const FilterScope& scope, json& event) {
    const auto kind = item_field(event, "kind");
    const auto subject = item_field(event, "subject");
    if (kind != "slot" && kind != "run" && kind != "release") return;
    if (may_see_variables(scope, subject)) return;
    const auto text = item_field(event, "text");
    const auto start = text.starts_with(subject + ": ") ? subject.size() + 2 : 0;
    event["text"] = text.substr(0, start) + public_text(text.substr(start));
}

// The detail of an instance that a job runs can be the bare output of its health check.
void redact_service(const FilterScope& scope, json& service) {
    if (service.value("registered", false)) return;
    if (may_see_variables(scope, item_field(service, "name"))) return;
    for (auto& instance : service["instances"]) {
        hide_confidential(instance["detail"], true);
    }
}

struct ListFilter {
    std::string_view route;
    std::string_view list;  // the fields that lead to the list, each followed by a slash
    bool (*shows)(const FilterScope& scope, const json& item);
    void (*redact)(const FilterScope& scope, json& item) = nullptr;
};

constexpr auto kListFilters = std::to_array<ListFilter>({
    {"/v1/jobs", "", shows_named_job, redact_job},
    {"/v1/slots", "", shows_job, redact_job},
    {"/v1/stats", "containers/", shows_job},
    {"/v1/status", "releases/", shows_job, redact_job},
    {"/v1/status", "warnings/", shows_warning},
    {"/v1/status", "network/ports/", shows_job},
    {"/v1/nodes/{name}", "slots/", shows_job, redact_job},
    {"/v1/nodes/{name}/drain", "replicas/", shows_job},
    {"/v1/images", "jobs/", shows_job},
    {"/v1/services", "services/", shows_service, redact_service},
    {"/v1/deleted-volumes", "", shows_volume},
    {"/v1/volumes", "", shows_volume},
    {"/v1/volumes", "replicas/", shows_volume_replica, redact_job},
    {"/v1/kv", "", shows_key},
    {"/v1/secrets", "", shows_project},
    {"/v1/routes", "", shows_job},
    {"/v1/routes/logs", "requests/", shows_job},
    {"/v1/certificates", "", shows_job},
    {"/v1/watch", "changed/", shows_entry},
    {"/v1/events", "events/", shows_event, redact_event},
});

void filter_list(const FilterScope& scope, const ListFilter& filter, std::string_view path,
                 json& value) {
    if (value.is_object() && !path.empty()) {
        const auto slash = path.find('/');
        const auto inner = value.find(std::string{path.substr(0, slash)});
        if (inner != value.end()) filter_list(scope, filter, path.substr(slash + 1), *inner);
    }
    if (!value.is_array()) return;
    auto kept = json::array();
    for (auto& item : value) {
        if (!path.empty()) {
            filter_list(scope, filter, path, item);
        } else if (!filter.shows(scope, item)) {
            continue;
        } else if (filter.redact != nullptr) {
            filter.redact(scope, item);
        }
        kept.push_back(std::move(item));
    }
    value = std::move(kept);
}

}  // namespace

http::Response filter_response(const access::Grant& grant, const ClusterView& cluster,
                               std::string_view route, http::Response response) {
    const bool is_job = route.starts_with("/v1/jobs/");
    const auto applies = [route](const ListFilter& filter) { return filter.route == route; };
    const bool has_lists = std::any_of(kListFilters.begin(), kListFilters.end(), applies);
    if (response.status >= 300 || (!is_job && !has_lists)) return response;
    const auto inventory = inventory_of(cluster);
    const FilterScope scope{grant, inventory};
    auto body = json::parse(response.body, nullptr, false);
    for (const auto& filter : kListFilters) {
        if (applies(filter)) filter_list(scope, filter, filter.list, body);
    }
    if (is_job) {
        const auto name = item_field(body, "name");
        if (!grant.covers_job(name)) {
            return not_found("there is no job '" + name + "' in the projects of this access token",
                             "shoal ls");
        }
        redact_job(scope, body);
    }
    response.body = answer(body).body;
    return response;
}

}  // namespace shoal::host
