#include "node/host/features/ui/api_documents.h"

#include "node/base/ascii.h"
#include "node/host/features/services/check_targets.h"
#include "node/host/features/services/feature.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/route_rules.h"
#include "node/platform/http/client.h"
#include "node/platform/http/socket_pipe.h"

#include <asio/ip/tcp.hpp>

#include <algorithm>

namespace shoal::host::ui {
namespace {

constexpr const char* kOpenApiLabel = "shoal.openapi";

std::string declared_location(const catalog::Service& service) {
    for (const auto& instance : service.instances) {
        if (instance.labels.contains(kOpenApiLabel)) return instance.labels.at(kOpenApiLabel);
    }
    return label_of(service, kOpenApiLabel);
}

bool shows_api(const access::Grant& grant, const catalog::Service& service) {
    return !declared_location(service).empty() &&
           (service.registered ? grant.projects.empty() : grant.covers_job(service.name));
}

// `port` is 0 if the label names none.
Result<Endpoint> endpoint_of(const Member& member, const catalog::Service& service,
                             const catalog::Instance& instance, std::uint16_t port) {
    if (service.registered) {
        const auto* door = catalog::main_door(instance);
        if (!why_forbidden(instance.address, true).empty()) {
            return fail(Errc::Denied,
                        "documents are not fetched from loopback or link-local addresses");
        }
        return Endpoint{instance.address, port != 0 || door == nullptr ? port : door->at};
    }
    const job::Spec* spec = member.cluster().view().spec(service.name);
    if (spec == nullptr) return fail(Errc::NotFound, "the job is gone");
    const auto chosen = job::route_port(*spec, port);
    if (!chosen)
        return fail(Errc::Malformed, chosen.error().detail + "; write the label as PORT/PATH");
    const auto* network = member.sight().network;
    if (network == nullptr || spec->container.process.host_network)
        return Endpoint{instance.address, *chosen};
    for (const auto& [id, address] : network->addresses) {
        if (id.slot.job == service.name && id.epoch == instance.epoch) {
            return Endpoint{asio::ip::address_v4{address}.to_string(), *chosen};
        }
    }
    return fail(Errc::Unavailable, "its replica has no address yet");
}

http::Response document_response(const std::string& name, const Endpoint& endpoint,
                                 const Result<http::Response>& fetched) {
    if (fetched && fetched->status == 200)
        return answer(api::write_json(api::ApiDocument{name, fetched->body}));
    return error(Errc::Unavailable,
                 "cannot fetch the document of " + name + " from " + to_string(endpoint) + ": " +
                     (fetched ? "it responds with " + std::to_string(fetched->status)
                              : fetched.error().detail),
                 "check the port and the path in its label shoal.openapi");
}

void fetch_from(const Call& call, const Endpoint& endpoint, const std::string& path) {
    asio::error_code invalid;
    const auto address = asio::ip::make_address(endpoint.ip, invalid);
    if (invalid)
        return call.respond(error(Errc::Malformed, "the service's address must be an IP address"));
    // The pipe's first write waits for the connection, and so the deadline covers both.
    asio::ip::tcp::socket socket{call.loop};
    const asio::ip::tcp::endpoint target{address, endpoint.port};
    socket.open(target.protocol(), invalid);
    socket.non_blocking(true, invalid);
    (void)::connect(socket.native_handle(), target.data(), static_cast<socklen_t>(target.size()));
    http::forward(call.loop, std::make_shared<http::SocketPipe>(call.loop, std::move(socket)),
                  {.method = "GET", .path = path},
                  {.answer_max = 4U << 20U, .deadline = std::chrono::seconds{10}},
                  [name = call.name, endpoint,
                   respond = call.respond](const Result<http::Response>& fetched) {
                      respond(document_response(name, endpoint, fetched));
                  });
}

void fetch_from_instance(const Call& call, const catalog::Service& service,
                         const catalog::Instance& instance) {
    if (instance.node != call.member().cluster().self()) {
        auto request = call.request;
        request.query["node"] = to_hex(instance.node);
        return call.ask(request, call.respond);
    }
    const auto location = declared_location(service);
    const auto slash = location.find('/');
    const auto port =
        slash == 0 ? std::uint16_t{0} : parse_number<std::uint16_t>(location.substr(0, slash));
    if (slash == std::string::npos || !port || location.find('?') != std::string::npos) {
        return call.respond(
            error(Errc::Malformed,
                  "the label shoal.openapi must be [PORT]/PATH, such as 8080/openapi.json"));
    }
    const auto endpoint = endpoint_of(call.member(), service, instance, *port);
    if (!endpoint) return call.respond(error(endpoint.error()));
    fetch_from(call, *endpoint, location.substr(slash));
}

}  // namespace

void list_apis(const CallOf<api::kListApis>& call) {
    const access::Grant& grant = call.caller.grant;
    const auto render = [grant](const Listing& listing) {
        std::vector<api::DeclaredApi> out;
        for (const auto& service : listing.services()) {
            if (shows_api(grant, service))
                out.push_back({service.name, declared_location(service)});
        }
        return answer(api::write_json(std::move(out)));
    };
    const nlohmann::json key{static_cast<int>(grant.role), grant.projects};
    call.features.get<ServicesFeature>().directory().answer("apis " + key.dump(), render,
                                                            call.respond);
}

void fetch_api(const CallOf<api::kFetchApi>& call) {
    const auto listing = call.features.get<ServicesFeature>().directory().current();
    const auto& services = listing->services();
    const auto service = std::ranges::find(services, call.name, &catalog::Service::name);
    if (service == services.end() || !shows_api(call.caller.grant, *service)) {
        return call.respond(not_found("'" + call.name + "' has no label shoal.openapi"));
    }
    const auto rank = [self = call.member().cluster().self()](const catalog::Instance& one) {
        return std::pair{one.answers, one.node == self};
    };
    const auto instance = std::ranges::max_element(service->instances, {}, rank);
    if (instance == service->instances.end() || !instance->answers) {
        return call.respond(error(Errc::Unavailable, call.name + " has no healthy replica"));
    }
    fetch_from_instance(call, *service, *instance);
}

}  // namespace shoal::host::ui
