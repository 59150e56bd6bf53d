#include "node/compat/eureka/eureka_writes.h"

#include "node/api/endpoints/services.h"
#include "node/base/ascii.h"
#include "node/catalog/revocations.h"
#include "node/compat/callers.h"
#include "node/compat/eureka/eureka_changes.h"
#include "node/compat/eureka/eureka_registration.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/services/kept.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/platform/http/text.h"

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host::eureka {
namespace {

// An ID is unique within its application.
bool is_of_application(const catalog::Registration& what, const std::string& app) {
    // Release 0.2.0 named an instance by its virtual address, and so lost its application.
    return lower(what.client_name()) == lower(app) ||
           (!what.is_complete && what.check.kind == catalog::Check::Kind::Ttl);
}

// An instance keeps the catalog's ID that it has, so that nodes see that it has moved.
void choose_id(const FaceCall& call, catalog::Registration& wish) {
    const auto id = wish.client_id();
    const auto known = find_registration(call, id, [&](const catalog::Registration& what) {
        return !what.binding && is_of_application(what, wish.client_name());
    });
    if (known) wish.id = known->what.id;
    const bool is_own = known && known->node == call.cluster().self();
    if (!is_own && call.leases().find(wish.id) != nullptr) {
        wish.id = catalog::portable_name(id, wish.name);
    }
    wish.sent_id = wish.id == id ? "" : id;
}

void register_instance(const FaceCall& call, const std::string& app) {
    const auto body = body_of(call.request);
    if (!body) {
        return call.respond(http::json_error(400, "malformed", body.error().detail,
                                             "send {\"instance\": {..}}; XML is not read"));
    }
    std::vector<std::string> ignored;
    auto wish = registration_in(*body, app, ignored);
    if (!wish) return call.respond(error(wish.error()));
    choose_id(call, *wish);
    attribute_to_job(call, *wish);
    const auto id = services::add(call.leases(), call.caller, *wish);
    if (!id) {
        const auto code = id.error().code;
        const bool keeps_code = code == Errc::Conflict || code == Errc::Denied;
        return call.respond(error(keeps_code ? code : Errc::Malformed, id.error().detail));
    }
    // An instance that registers again may have another status.
    const auto heard =
        services::report_health(call.leases(), call.caller, *id, {wish->health, wish->output});
    if (!heard) return call.respond(error(heard.error()));
    answer_when_kept(call.node, *id, with_ignored({.status = 204}, ignored), call.respond);
}

// A heartbeat that gets 404 makes the client register here.
http::Response holder_unavailable(const InstanceChange& change, const std::string& node,
                                  const std::string& why) {
    if (change.kind == "heartbeat") return {.status = 404};
    return http::json_error(503, "unavailable", "node " + node + " holds the instance, and " + why);
}

void pass_on(const FaceCall& call, const catalog::Lease& lease, const InstanceChange& change) {
    const api::Operation* operation = &api::kChangeEurekaInstance;
    if (change.kind.empty()) operation = &api::kDeregisterService;
    http::Request request{.method = operation->method, .path = operation->path_for(lease.what.id)};
    if (!change.kind.empty()) {
        request.headers["content-type"] = "application/json";
        request.body = api::write_json(api::EurekaChange{change.kind, change.parameters}).dump();
    }
    const auto allowed =
        allow(call.caller, *operation, lease.what.id, {.is_heartbeat = change.kind == "heartbeat"});
    if (!allowed) return call.respond(error(allowed.error()));
    call.node.member()->peers().ask(
        lease.node, request,
        [change, node = display_name(call.cluster(), lease.node),
         respond = call.respond](const Result<http::Response>& got) {
            if (!got) {
                return respond(
                    holder_unavailable(change, node, "does not answer: " + got.error().detail));
            }
            if (got->status == 200) return respond({.status = 200});
            respond({.status = got->status, .body = got->body});
        });
}

// A change without a kind cancels the instance.
void change_elsewhere(const FaceCall& call, const catalog::Lease& lease,
                      const InstanceChange& change) {
    const auto node = display_name(call.cluster(), lease.node);
    const bool cancels = change.kind.empty();
    if (standing_of(call.cluster(), lease.node) != Standing::Alive) {
        if (cancels && services::revoke(call.leases(), call.caller, lease.what)) {
            const auto key = catalog::name_of({.node = lease.node, .id = lease.what.id});
            return answer_when_kept(call.node, key, {.status = 200}, call.respond);
        }
        return call.respond(holder_unavailable(change, node, "does not answer"));
    }
    if (!cancels && !lease.what.is_complete) {
        return call.respond(holder_unavailable(
            change, node,
            "an older version of shoal registered it; send the request to that node"));
    }
    pass_on(call, lease, change);
}

void change_instance(const FaceCall& call, const std::string& app, const std::string& id,
                     const InstanceChange& change) {
    const auto lease =
        find_registration(call, id, [&](const auto& what) { return is_of_application(what, app); });
    if (!lease) {
        const auto name = lower(app);
        const bool is_replica = change.kind != "heartbeat" && id.starts_with(name + "-") &&
                                !jobs_named(call.cluster().view(), name).empty();
        if (!is_replica) return call.respond({.status = 404});
        return call.respond(error(Errc::Conflict, app + " is a job; change it with shoal itself"));
    }
    const auto owned = services::check_owner(call.caller, lease->what);
    if (!owned) return call.respond(error(owned.error()));
    if (lease->node != call.cluster().self()) return change_elsewhere(call, *lease, change);
    const auto done = change.kind.empty()
                          ? services::remove(call.leases(), call.caller, lease->what.id)
                          : apply_change(call.leases(), call.caller, lease->what.id, change);
    if (!done) return call.respond(error(done.error()));
    answer_when_kept(call.node, lease->what.id, {.status = 200}, call.respond);
}

}  // namespace

void answer_write(const FaceCall& call, const std::string& app, const std::string& rest) {
    const auto& method = call.request.method;
    if (rest.empty() && method == "POST") return register_instance(call, app);
    const bool puts = method == "PUT";
    if (rest.empty() || (!puts && method != "DELETE")) return call.respond({.status = 405});
    std::string_view id = rest;
    InstanceChange change{puts ? "heartbeat" : "", call.request.query};
    auto ignored = unknown_parameters(call, puts ? "status lastDirtyTimestamp" : "");
    if (id.ends_with("/status")) {
        change.kind = puts ? "override" : "remove-override";
        ignored = unknown_parameters(call, "value");
        id = id.substr(0, id.rfind('/'));
    } else if (id.ends_with("/metadata")) {
        if (!puts) return call.respond({.status = 405});
        change.kind = "metadata";
        ignored.clear();
        id = id.substr(0, id.rfind('/'));
    }
    FaceCall reporting = call;
    reporting.respond = [ignored, respond = call.respond](http::Response response) {
        respond(with_ignored(std::move(response), ignored));
    };
    change_instance(reporting, app, std::string{id}, change);
}

}  // namespace shoal::host::eureka
