#include "node/compat/marathon/marathon.h"

#include "node/access/ownership.h"
#include "node/api/marathon_app.h"
#include "node/base/ascii.h"
#include "node/compat/callers.h"
#include "node/compat/marathon/marathon_shapes.h"
#include "node/host/features/jobs/operations.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host {
namespace marathon {
namespace {

using nlohmann::json;

http::Response refusal(int status, const std::string& message) {
    return answer({{"message", message}}, status);
}

http::Response refusal(const OperationError& why) {
    return refusal(why.code == Errc::Malformed ? 422 : error(why).status,
                   join({why.detail, why.hint}, why.hint.empty() ? "" : "; "));
}

http::Response unsupported() {
    return refusal(501,
                   "shoal does not support this request; it lists apps, tasks and deployments, and "
                   "creates, updates, restarts and deletes single apps");
}

http::Response no_app(const std::string& name) {
    return refusal(404, "App '/" + name + "' does not exist");
}

const job::Spec* visible_app(const FaceCall& call, const std::string& name) {
    const auto* spec = call.cluster().view().spec(name);
    return spec != nullptr && is_app(*spec) && call.caller.grant.covers_job(name) ? spec : nullptr;
}

json shown_app(const FaceCall& call, const job::Spec& spec) {
    const bool may_manage =
        call.caller.has_token &&
        access::check_job_name(call.caller.grant, call.cluster().view(), spec.name);
    return app_json(call.cluster(), spec, may_manage);
}

// Removes a last segment such as "/tasks" from the name, unless an app has the whole name.
bool take_suffix(const FaceCall& call, std::string& name, std::string_view suffix) {
    if (!name.ends_with(suffix) || visible_app(call, name) != nullptr) return false;
    name.resize(name.size() - suffix.size());
    return true;
}

void add_to_list(const std::string& kind, json app, bool embeds_tasks, json& list) {
    if (kind == "tasks") {
        list.insert(list.end(), app["tasks"].begin(), app["tasks"].end());
    } else if (kind == "apps") {
        if (!embeds_tasks) app.erase("tasks");
        list.push_back(std::move(app));
    } else if (!app["deployments"].empty()) {
        list.push_back({{"id", app["deployments"][0]["id"]},
                        {"version", app["version"]},
                        {"affectedApps", json::array({app["id"]})},
                        {"steps", json::array()},
                        {"currentActions", json::array()},
                        {"currentStep", 1},
                        {"totalSteps", 1}});
    }
}

// `kind` is "apps", "tasks" or "deployments".
http::Response list_all(const FaceCall& call, const std::string& kind) {
    const auto status = lower(call.word("status"));
    if (call.has("label") || call.has("cmd") || (!status.empty() && status != "running")) {
        return refusal(400,
                       "the filters label, cmd and status=staging are not supported; filter by id");
    }
    auto part = lower(call.word("id"));
    std::ranges::replace(part, '.', '-');
    const bool embeds_tasks = call.word("embed").find(".tasks") != std::string::npos;
    auto list = json::array();
    for (const auto& entry : call.cluster().view().jobs) {
        const auto* spec = visible_app(call, entry.first);
        if (spec == nullptr || ("/" + entry.first).find(part) == std::string::npos) continue;
        add_to_list(kind, shown_app(call, *spec), embeds_tasks, list);
    }
    return kind == "deployments" ? answer(list) : answer({{kind, std::move(list)}});
}

http::Response show_app(const FaceCall& call, std::string name) {
    const bool only_tasks = take_suffix(call, name, "/tasks");
    const auto* spec = visible_app(call, name);
    if (spec == nullptr) {
        const auto versions = name.find("/versions");
        const bool asks_versions =
            versions != std::string::npos && visible_app(call, name.substr(0, versions)) != nullptr;
        return asks_versions || name.ends_with('*') ? unsupported() : no_app(name);
    }
    auto app = shown_app(call, *spec);
    return only_tasks ? answer({{"tasks", std::move(app["tasks"])}})
                      : answer({{"app", std::move(app)}});
}

WriteCallback answering_deployment(const FaceCall& call, const std::string& name,
                                   int status = 200) {
    return [respond = call.respond, cluster = call.cluster(), name,
            status](const OperationResult<WriteReceipt>& written) {
        respond(written ? answer(last_deployment(cluster, name), status)
                        : refusal(written.error()));
    };
}

// Reads the definition on top of `base` and submits the job. `base` has no image if it is new.
void submit_app(const FaceCall& call, const json& definition, job::Spec base) {
    const WriteOptions options{.if_absent = base.container.image.empty()};
    base.expires = {};  // An update restarts the time to live.
    auto app = api::marathon::read_app(definition, std::move(base));
    if (!app.refusals.empty()) return call.respond(refusal(422, join(app.refusals, ". ")));
    const auto done = [respond = call.respond, cluster = call.cluster(), name = app.spec.name,
                       ignored = app.ignored, status = options.if_absent ? 201 : 200,
                       returns_app = call.request.method == "POST"](
                          const OperationResult<WriteReceipt>& written,
                          const std::vector<std::string>& /*unkept*/) {
        if (!written) return respond(refusal(written.error()));
        const auto* spec = cluster.view().spec(name);
        const auto body = returns_app && spec != nullptr ? app_json(cluster, *spec, true)
                                                         : last_deployment(cluster, name);
        respond(with_ignored(answer(body, status), ignored));
    };
    jobs::submit(*call.node.member(), call.caller, std::move(app.spec), options, done,
                 {.id = options.submission, .user = "token " + call.caller.grant.name});
}

void erase_unchanged(json& definition, const json& shown) {
    for (auto at = shown.begin(); at != shown.end(); ++at) {
        const auto sent = definition.find(at.key());
        if (sent != definition.end() && *sent == *at) definition.erase(sent);
    }
}

void update_app(const FaceCall& call, json definition, const job::Spec& stored) {
    if (definition.contains("version") &&
        definition.size() == (definition.contains("id") ? 2U : 1U)) {
        return call.respond(
            refusal(422, "version: return to an earlier version with 'shoal rollback'"));
    }
    // Clients send back what they have read, which says less than the job does. They may have
    // read it without the token.
    erase_unchanged(definition, shown_app(call, stored));
    erase_unchanged(definition,
                    {{"healthChecks", app_json(call.cluster(), stored, false)["healthChecks"]}});
    const auto instances = definition.value("instances", json{});
    if (definition.size() == 1 && instances.is_number_unsigned() &&
        instances <= job::kReplicasMax) {
        return jobs::change(*call.node.member(), call.caller,
                            {stored.name, jobs::Action::Scale, instances.get<std::uint32_t>()}, {},
                            answering_deployment(call, stored.name));
    }
    // The accepting node sets these anew, as for a job that arrives as JSON.
    job::Spec base = stored;
    base.template_gen = 0;
    base.template_hash = 0;
    base.before.reset();
    base.release = {};
    submit_app(call, definition, std::move(base));
}

void put_app(const FaceCall& call, const std::string& name) {
    auto definition = body_of(call.request);
    if (!definition) return call.respond(refusal(400, definition.error().detail));
    if (name.empty()) return submit_app(call, *definition, {});
    // The answer must not depend on a job that the token may not manage.
    const auto& view = call.cluster().view();
    if (const auto allowed = access::check_job_name(call.caller.grant, view, name); !allowed) {
        return call.respond(refusal(403, allowed.error().detail));
    }
    if (!flag_of(call.request, "partialUpdate").value_or(false) && call.has("partialUpdate")) {
        return call.respond(refusal(
            400,
            "partialUpdate: only true is supported; replace a whole job with 'shoal job apply'"));
    }
    const auto* stored = view.spec(name);
    if (stored == nullptr) {
        if (!definition->contains("container")) {
            return call.respond(refusal(
                422, "App '/" + name + "' does not exist; to create it, send its container too"));
        }
        return submit_app(call, *definition, {.name = name});
    }
    if (!is_app(*stored)) {
        return call.respond(
            refusal(409, "'" + name + "' is a batch job or a hook; change it with shoal itself"));
    }
    update_app(call, std::move(*definition), *stored);
}

void write_app(const FaceCall& call, std::string name) {
    if (call.caller.read_only) {
        return call.respond(refusal(
            403, "this API is read-only; start the agent with --face marathon=ADDRESS,write"));
    }
    const auto& method = call.request.method;
    if (method == (name.empty() ? "POST" : "PUT")) return put_app(call, name);
    const bool restarts = method == "POST" && name.ends_with("/restart");
    if (restarts) name.resize(name.rfind('/'));
    if (name.empty() || (!restarts && method != "DELETE")) return call.respond(unsupported());
    if (visible_app(call, name) == nullptr) {
        const bool kills = (name + "/").find("/tasks/") != std::string::npos;
        return call.respond(kills ? unsupported() : no_app(name));
    }
    auto& member = *call.node.member();
    const auto done = answering_deployment(call, name);
    if (restarts) return jobs::change(member, call.caller, {name, jobs::Action::Restart}, {}, done);
    jobs::remove(member, call.caller, name, {}, done);
}

bool is_read(const http::Request& request) {
    return request.method == "GET" || request.method == "HEAD";
}

std::vector<std::string> ignored_parameters(const FaceCall& call) {
    // Apps are never locked, so `force` changes nothing.
    if (!is_read(call.request)) return unknown_parameters(call, "force partialUpdate");
    const bool is_list = split(trim(call.request.path, "/"), '/').size() == 2;
    auto out = unknown_parameters(call, is_list ? "embed id label cmd status" : "embed");
    const auto embedded = call.word("embed");
    // The values of a repeated parameter arrive as lines.
    for (const auto value : split(embedded, '\n')) {
        const auto part = value.substr(value.find('.') + 1);
        if (value.empty() || part == "tasks" || part == "counts" || part == "deployments") continue;
        out.emplace_back("embed=").append(value);
    }
    return out;
}

void route_request(const FaceCall& call) {
    const auto path = trim(call.request.path, "/");
    const bool reads = is_read(call.request);
    if (path == "ping" && reads)
        return call.respond({.content_type = "text/plain", .body = "pong"});
    if (!path.starts_with("v2/")) return call.respond(refusal(404, "Marathon's API is below /v2/"));
    const auto rest = path.substr(path.find('/') + 1);
    const std::string kind{rest.substr(0, rest.find('/'))};
    auto name = api::marathon::job_name_of(rest.substr(kind.size()));
    if (reads && name.empty() && (kind == "apps" || kind == "tasks" || kind == "deployments")) {
        return call.respond(list_all(call, kind));
    }
    if (kind == "deployments" && call.request.method == "DELETE") {
        return call.respond(
            refusal(501, "a deployment cannot be cancelled here; use 'shoal rollback'"));
    }
    if (kind != "apps") return call.respond(unsupported());
    if (reads) return call.respond(show_app(call, std::move(name)));
    write_app(call, std::move(name));
}

}  // namespace
}  // namespace marathon

const Face kMarathonFace{.name = "marathon",
                         .port = 8080,
                         .can_write = true,
                         .answer = answer_marathon,
                         .writes_need_token = true};

void answer_marathon(const FaceCall& call) {
    FaceCall reporting = call;
    reporting.respond = [ignored = marathon::ignored_parameters(call),
                         respond = call.respond](http::Response response) {
        respond(with_ignored(std::move(response), ignored));
    };
    marathon::route_request(reporting);
}

}  // namespace shoal::host
