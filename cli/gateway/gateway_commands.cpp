// `shoal gateway`, `cert`, `block` and `unblock`.
#include "cli/client/older_agent.h"
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/text/duration.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/base/ascii.h"
#include "node/job/cidr.h"

#include <fmt/format.h>

#include <memory>

namespace shoal::cli {
namespace {

struct GatewayArguments {
    std::string subject{};
    std::string duration{};
    bool has_duration = false;
    std::vector<std::string> settings{};
};

Outcome<Json> read_gateway_api(Context& context, const char* wanted, const char* path) {
    auto answer = context.client.call({.wanted = wanted, .path = path});
    if (!answer) return failed(naming_older_agent(answer.error()));
    return std::move(answer->body);
}

Outcome<Exit> write_gateway_api(Context& context, Request request, const std::string& name,
                                const std::string& sentence) {
    return send_write(context, std::move(request), name, printable(sentence))
        .map_error(naming_older_agent);
}

Outcome<View> gateway_settings(Context& context) {
    const auto gateway = read_gateway_api(context, "show the gateway", "/v1/gateway");
    if (!gateway) return failed(gateway.error());
    const auto state = text_at(*gateway, "state");
    const auto error = text_at(*gateway, "error");
    Table table;
    table.row({{"state"}, {state + (error.empty() ? "" : ": " + error)}});
    const Json& settings = member(*gateway, "settings");
    for (const auto& setting : settings.items()) {
        const auto value = text_at(settings, setting.key().c_str());
        table.row(
            {{setting.key()}, {setting.key() == "acme-ca" && !value.empty() ? "(set)" : value}});
    }
    return View{*gateway, {state}, context.printed(table), {}};
}

Outcome<Exit> run_gateway_set(Context& context, const std::vector<std::string>& words) {
    Request request{
        .wanted = "change the settings of the gateway", .method = "PUT", .path = "/v1/gateway"};
    Json settings = Json::object();
    for (const auto& word : words) {
        const auto equals = word.find('=');
        const auto name = word.substr(0, equals);
        if (equals == std::string::npos || settings.contains(name)) {
            return failed({Exit::Usage, request.wanted,
                           "'" + word + "': expected NAME=VALUE, once for each name",
                           "shoal gateway show"});
        }
        Result<std::string> value{word.substr(equals + 1)};
        if (name == "acme-ca" && !value->empty()) value = read_file(*value).map(api::plain_text);
        if (!value)
            return failed({Exit::Usage, request.wanted, "acme-ca: " + value.error().detail, {}});
        settings[name] = *value;
    }
    request.body.emplace(Json{{"settings", std::move(settings)}});
    const auto answer = write(context, std::move(request));
    if (!answer) return failed(naming_older_agent(answer.error()));
    for (const auto& warning : texts_at(*answer, "warnings")) {
        warn(context, warning);
    }
    show_written(context, *answer, "settings", "the settings of the gateway are saved");
    return Exit::Ok;
}

Outcome<View> certificate_list(Context& context) {
    const auto certificates =
        read_gateway_api(context, "list the certificates", "/v1/certificates");
    if (!certificates) return failed(certificates.error());
    Table table{{"HOST", "SOURCE", "EXPIRES", "ISSUER", "NOTE"}};
    table.wrap_last_column(context.width());
    for (const auto& one : *certificates) {
        const auto problem = text_at(one, "problem");
        table.row({{text_at(one, "host")},
                   {text_at(one, "source")},
                   {text_at(one, "expires").substr(0, 10)},
                   {text_at(one, "issuer")},
                   problem.empty() ? Cell{one.contains("expires") ? "" : "being issued"}
                                   : Cell{problem, Tone::Bad}});
    }
    return View{*certificates, texts_of(*certificates, "host"), context.printed(table), {}};
}

Outcome<View> cluster_ca(Context& context) {
    const auto ca = read_gateway_api(context, "print the cluster's CA", "/v1/certificates/ca");
    if (!ca) return failed(ca.error());
    const auto pem = text_at(*ca, "pem");
    return View{*ca, {"ca"}, pem, pem};
}

Outcome<Exit> run_cert_renew(Context& context, const std::string& host) {
    Request request{.wanted = "renew the certificate of '" + host + "'",
                    .method = "POST",
                    .path = "/v1/certificates/" + url_escaped(host) + "/renew"};
    request.body.emplace(Json::object());
    return write_gateway_api(
        context, std::move(request), host,
        "a new certificate for '" + host + "' is requested, see 'shoal cert ls'");
}

Outcome<View> block_list(Context& context) {
    const auto blocks = read_gateway_api(context, "list the blocks", "/v1/blocks");
    if (!blocks) return failed(blocks.error());
    Table table{{"RANGE", "EXPIRES"}};
    for (const auto& block : *blocks) {
        table.row({{text_at(block, "range")},
                   {block.contains("expires") ? text_at(block, "expires") : "never"}});
    }
    return View{*blocks, texts_of(*blocks, "range"), context.printed(table), {}};
}

Outcome<Exit> run_block(Context& context, const GatewayArguments& arguments) {
    const auto& range = arguments.subject;
    if (range == "ls" && !arguments.has_duration && !context.flags.acks)
        return show(context, block_list);
    Request request{.wanted = "block '" + range + "'",
                    .method = "PUT",
                    .path = "/v1/blocks/" + url_escaped(range)};
    request.body.emplace(Json::object());
    if (arguments.has_duration) {
        const auto duration = parse_duration(arguments.duration);
        if (!duration)
            return failed({Exit::Usage, request.wanted, "--for: " + duration.error().detail, {}});
        (*request.body)["for_ms"] = static_cast<std::uint64_t>(duration->count());
    }
    const auto name = job::parse_cidr(range).value_or(range);
    return write_gateway_api(context, std::move(request), name, name + " is blocked");
}

Outcome<Exit> run_unblock(Context& context, const std::string& range) {
    const auto name = job::parse_cidr(range).value_or(range);
    return write_gateway_api(context,
                             {.wanted = "unblock '" + range + "'",
                              .method = "DELETE",
                              .path = "/v1/blocks/" + url_escaped(range)},
                             name, "the block of " + name + " is removed");
}

void add_cert_commands(Program& program, const std::shared_ptr<GatewayArguments>& arguments) {
    auto& group = program.group("cert", "manage the certificates of the gateway");
    program.command(group, "ls", "list the certificates and their expiry dates",
                    [](Context& context) { return show(context, certificate_list); },
                    {.watch = true});
    program.command(
        group, "ca",
        "print the certificate of the cluster's CA, which clients of private names must trust",
        [](Context& context) { return show(context, cluster_ca); });
    program
        .command(
            group, "renew", "request a new certificate from the ACME CA now",
            [arguments](Context& context) { return run_cert_renew(context, arguments->subject); },
            {.acks = true})
        .add_option("HOST", arguments->subject, "host name of a route")
        .required();
}

void add_block_commands(Program& program, const std::shared_ptr<GatewayArguments>& arguments) {
    auto block = program.command(
        program.root(), "block", "refuse the requests of an address range at all gateways",
        [arguments](Context& context) { return run_block(context, *arguments); }, {.acks = true});
    block
        .add_option("RANGE", arguments->subject,
                    "address or range, such as 203.0.113.0/24; 'ls' lists the blocks")
        .required();
    block.add_option("--for", arguments->duration, "end the block after this time, such as 1h")
        .type_name("TIME")
        .when_given([raw = arguments.get()] { raw->has_duration = true; });
    program
        .command(program.root(), "unblock", "remove the block of an address range",
                 [arguments](Context& context) { return run_unblock(context, arguments->subject); },
                 {.acks = true})
        .add_option("RANGE", arguments->subject, "address or range, as 'shoal block ls' shows it")
        .required();
}

}  // namespace

void add_gateway_commands(Program& program) {
    auto arguments = std::make_shared<GatewayArguments>();
    auto& group = program.group("gateway", "configure the gateway of all nodes");
    program.command(group, "show", "show the settings, and the state of the gateway on this node",
                    [](Context& context) { return show(context, gateway_settings); });
    program
        .command(
            group, "set", "change settings; an empty value restores the default",
            [arguments](Context& context) { return run_gateway_set(context, arguments->settings); },
            {.acks = true})
        .add_option("SETTING", arguments->settings,
                    "ports=80,443, trusted=CIDR,..., ui=HOST, ca-names=DOMAIN,..., "
                    "proxy-protocol=CIDR,..., max-headers=32k, hold=30s, "
                    "acme-dns=ZONE:PROVIDER[:ALIAS],..., "
                    "acme-email=ADDRESS, acme-directory=URL, acme-eab=SECRET or acme-ca=FILE")
        .required();
    add_cert_commands(program, arguments);
    add_block_commands(program, arguments);
}

}  // namespace shoal::cli
