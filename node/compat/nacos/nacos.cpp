#include "node/compat/nacos/nacos.h"

#include "node/base/ascii.h"
#include "node/compat/callers.h"
#include "node/compat/nacos/nacos_configuration.h"
#include "node/compat/nacos/nacos_naming.h"
#include "node/host/router/answers.h"
#include "node/host/router/dry_run.h"
#include "node/platform/http/target.h"

#include <array>
#include <string_view>
#include <utility>

namespace shoal::host::nacos {
namespace {

// The parameters of the query and of a form in the body. Clients send unset ones as empty.
Result<http::Fields> parameters_of(const http::Request& request) {
    std::string target = "/?";
    for (const char c : request.body) {
        target += c == '#' ? std::string_view{"%23"} : std::string_view{&c, 1};
    }
    const auto form = http::parse_target(target);
    if (!form) return fail(Errc::Malformed, "the body is not a valid form: " + form.error().detail);
    auto out = request.query;
    out.insert(form->query.begin(), form->query.end());
    std::erase_if(out, [](const auto& parameter) { return parameter.second.empty(); });
    return out;
}

// The listener has checked the password, which is an access token already.
void log_in(const FaceCall& call) {
    constexpr int kLoginSeconds = 18'000;
    call.respond(answer({{"accessToken", call.word("password")},
                         {"tokenTtl", kLoginSeconds},
                         {"globalAdmin", false}}));
}

void report_up(const FaceCall& call) {
    call.respond(answer({{"status", "UP"}}));
}

bool is_sent(const FaceCall& call, const char* name) {
    const auto header = call.request.headers.find(lower(name));
    return call.has(name) || (header != call.request.headers.end() && !header->second.empty());
}

// Only a mapping gets here with casMd5.
void publish_or_add(const FaceCall& call) {
    if (is_sent(call, "casMd5")) return add_to_mapping(call);
    publish_configuration(call);
}

struct Operation {
    std::string_view method;
    std::string_view path;  // after "/nacos/v1/"
    bool writes;
    const char* parameters;  // those that have an effect, or need none
    void (*run)(const FaceCall& call);
};

constexpr const char* kInstanceParameters =
    "namespaceId groupName serviceName clusterName ip port ephemeral weight enable enabled healthy "
    "metadata";

// clang-format off

constexpr auto kOperations = std::to_array<Operation>({
    {"POST", "ns/instance", true, kInstanceParameters, register_instance},
    {"PUT", "ns/instance", true, kInstanceParameters, update_instance},
    {"DELETE", "ns/instance", true, "namespaceId groupName serviceName clusterName ip port ephemeral", deregister_instance},
    {"PUT", "ns/instance/beat", true, "namespaceId groupName serviceName clusterName ip port ephemeral beat", take_beat},
    {"GET", "ns/instance/list", false, "namespaceId groupName serviceName clusters healthyOnly", list_instances},
    {"GET", "ns/service/list", false, "namespaceId groupName pageNo pageSize", list_service_names},
    {"GET", "ns/operator/metrics", false, "", report_up},
    {"GET", "cs/configs", false, "tenant namespaceId group dataId", read_configuration},
    {"POST", "cs/configs", true, "tenant namespaceId group dataId content casMd5", publish_or_add},
    {"DELETE", "cs/configs", true, "tenant namespaceId group dataId", remove_configuration},
    {"POST", "cs/configs/listener", false, "tenant Listening-Configs", listen_to_configuration},
    {"POST", "auth/login", false, "", log_in},
    {"POST", "auth/users/login", false, "", log_in},
});

// clang-format on

constexpr std::array kNacosRoutes{route<api::kUpdateNacosInstance, apply_relayed_update>()};

const Operation* find_operation(const http::Request& request) {
    constexpr std::string_view kRoot = "/nacos/v1/";
    const bool is_v3_login = request.path == "/nacos/v3/auth/user/login";
    if (!is_v3_login && !request.path.starts_with(kRoot)) return nullptr;
    const auto path = is_v3_login ? "auth/login" : request.path.substr(kRoot.size());
    const std::string method = request.method == "HEAD" ? "GET" : request.method;
    for (const Operation& operation : kOperations) {
        if (operation.method == method && operation.path == path) return &operation;
    }
    return nullptr;
}

// Says why the request cannot be served, if ignoring a part of it would change its meaning.
std::string unsupported_part(const FaceCall& call) {
    if (!parse_bool(call.word("ephemeral")).value_or(true)) {
        return "ephemeral=false is not supported; send beats, or use 'shoal service register'";
    }
    if (is_sent(call, "casMd5") && call.word("group") != kMappingGroup) {
        return "casMd5 is not supported, because shoal has no leader that could order writes";
    }
    for (const char* name : {"betaIps", "beta", "tag", "search", "show", "export", "import",
                             "encryptedDataKey", "selector"}) {
        if (is_sent(call, name)) return std::string{name} + " is not supported; leave it out";
    }
    return {};
}

void dispatch(const FaceCall& call, const Operation& operation) {
    // The listener has not seen the parameters of a form.
    if (const auto refused = refuse_dry_run(call.request)) return call.respond(*refused);
    if (const auto why = unsupported_part(call); !why.empty()) {
        return call.respond(http::json_error(501, "unsupported", why));
    }
    if (operation.writes && call.caller.read_only) {
        return call.respond(
            error(Errc::Denied, "this API is read-only", "--face nacos=ADDRESS,write"));
    }
    const auto known = std::string{"username password accessToken "} + operation.parameters;
    FaceCall reporting = call;
    reporting.respond = [ignored = unknown_parameters(call, known),
                         respond = call.respond](http::Response response) {
        respond(with_ignored(std::move(response), ignored));
    };
    operation.run(reporting);
}

// The variables of Spring and Dubbo would override the server that an application.yml names.
Face::Variables nacos_variables(const std::string& address) {
    return {{"SHOAL_NACOS_ADDR", address}};
}

}  // namespace
}  // namespace shoal::host::nacos

namespace shoal::host {

const Face kNacosFace{.name = "nacos",
                      .port = 8848,
                      .can_write = true,
                      .variables = nacos::nacos_variables,
                      .answer = answer_nacos,
                      .routes = nacos::kNacosRoutes,
                      .serves_values = true};

void answer_nacos(const FaceCall& call) {
    const auto& sent = call.request;
    const auto* operation = nacos::find_operation(sent);
    if (operation == nullptr) {
        return call.respond(http::json_error(
            501, "unsupported", sent.method + " " + sent.path + " is not supported",
            "shoal serves what clients of Nacos 1 use, below /nacos/v1/ns and /nacos/v1/cs"));
    }
    auto parameters = nacos::parameters_of(sent);
    if (!parameters) return call.respond(error(parameters.error()));
    // The operations find all parameters in the query.
    const http::Request request{.method = sent.method,
                                .path = sent.path,
                                .query = std::move(*parameters),
                                .headers = sent.headers,
                                .peer = sent.peer};
    nacos::dispatch({request, call.node, call.features, call.caller, call.respond}, *operation);
}

std::string nacos_token(const http::Request& request) {
    const auto parameters = nacos::parameters_of(request).value_or(request.query);
    for (const char* name : {"accessToken", "password"}) {
        if (const auto found = parameters.find(name); found != parameters.end()) {
            return found->second;
        }
    }
    return request.token.value_or("");
}

}  // namespace shoal::host
