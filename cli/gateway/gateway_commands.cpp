// `shoal gateway`, `cert`, `block` and `unblock`.
#include "cli/frame/commands.h"
#include "cli/frame/write.h"
#include "cli/text/duration.h"
#include "cli/text/files.h"
#include "cli/text/text.h"
#include "node/api/encoding.h"
#include "node/api/endpoints/gateway.h"
#include "node/base/ascii.h"
#include "node/job/cidr.h"

#include <fmt/format.h>

#include <map>
#include <memory>

namespace shoal::cli {
namespace {

struct GatewayArguments {
    std::string subject{};
    std::string duration{};
    bool has_duration = false;
    std::vector<std::string> settings{};
};

Outcome<Exit> write_gateway_api(Context& context, Request request, const std::string& name,
                                const std::string& sentence) {
    return send_write(context, std::move(request), name, printable(sentence));
}

Outcome<View> gateway_settings(Context& context) {
    const auto gateway = context.client.call(api::kShowGateway, {"show the gateway"});
    if (!gateway) return failed(gateway.error());
    Table table;
    table.row(
        {{"state"}, {gateway->state + (gateway->error.empty() ? "" : ": " + gateway->error)}});
    for (const auto& [name, value] : gateway->settings) {
        table.row({{name}, {name == "acme-ca" && !value.empty() ? "(set)" : value}});
    }
    return View{gateway->json, {gateway->state}, context.printed(table), {}};
}

Outcome<Exit> run_gateway_set(Context& context, const std::vector<std::string>& words) {
    const std::string wanted = "change the settings of the gateway";
    std::map<std::string, std::string> settings;
    for (const auto& word : words) {
        const auto equals = word.find('=');
        const auto name = word.substr(0, equals);
        if (equals == std::string::npos || settings.contains(name)) {
            return failed({Exit::Usage, wanted,
                           "'" + word + "': expected NAME=VALUE, once for each name",
                           "shoal gateway show"});
        }
        Result<std::string> value{word.substr(equals + 1)};
        if (name == "acme-ca" && !value->empty()) {
            value = read_file(*value).transform(api::plain_text);
        }
        if (!value) return failed({Exit::Usage, wanted, "acme-ca: " + value.error().detail, {}});
        settings[name] = *value;
    }
    const auto answer = write(context, api::kChangeGateway, {.wanted = wanted, .body = {settings}});
    if (!answer) return failed(answer.error());
    for (const auto& warning : or_empty(answer->warnings)) {
        warn(context, warning);
    }
    show_written(context, answer->json, "settings", "the settings of the gateway are saved");
    return Exit::Ok;
}

Outcome<View> certificate_list(Context& context) {
    const auto certificates =
        context.client.call(api::kListCertificates, {"list the certificates"});
    if (!certificates) return failed(certificates.error());
    Table table{{"HOST", "SOURCE", "EXPIRES", "ISSUER", "NOTE"}};
    table.wrap_last_column(context.width());
    for (const auto& one : *certificates) {
        table.row({{one.host},
                   {one.source},
                   {one.expires.substr(0, 10)},
                   {or_empty(one.issuer)},
                   one.problem.empty() ? Cell{one.expires.empty() ? "being issued" : ""}
                                       : Cell{one.problem, Tone::Bad}});
    }
    return View{json_of(*certificates),
                column(*certificates, &api::RouteCertificate::host),
                context.printed(table),
                {}};
}

Outcome<View> cluster_ca(Context& context) {
    const auto ca = context.client.call(api::kShowCa, {"print the cluster's CA"});
    if (!ca) return failed(ca.error());
    return View{ca->json, {"ca"}, ca->pem, ca->pem};
}

Outcome<Exit> run_cert_renew(Context& context, const std::string& host) {
    auto request =
        request_for(api::kRenewCertificate, {"renew the certificate of '" + host + "'", host});
    return write_gateway_api(
        context, std::move(request), host,
        "a new certificate for '" + host + "' is requested, see 'shoal cert ls'");
}

Outcome<View> block_list(Context& context) {
    const auto blocks = context.client.call(api::kListBlocks, {"list the blocks"});
    if (!blocks) return failed(blocks.error());
    Table table{{"RANGE", "EXPIRES"}};
    for (const auto& block : *blocks) {
        table.row({{block.range}, {block.expires.empty() ? "never" : block.expires}});
    }
    return View{json_of(*blocks), column(*blocks, &api::Block::range), context.printed(table), {}};
}

Outcome<Exit> run_block(Context& context, const GatewayArguments& arguments) {
    const auto& range = arguments.subject;
    if (range == "ls" && !arguments.has_duration && !context.flags.acks)
        return show(context, block_list);
    const auto wanted = "block '" + range + "'";
    api::NewBlock body;
    if (arguments.has_duration) {
        const auto duration = parse_duration(arguments.duration);
        if (!duration)
            return failed({Exit::Usage, wanted, "--for: " + duration.error().detail, {}});
        body.for_ms = duration->count();
    }
    auto request = request_for(api::kPutBlock, {.wanted = wanted, .name = range, .body = body});
    const auto name = job::parse_cidr(range).value_or(range);
    return write_gateway_api(context, std::move(request), name, name + " is blocked");
}

Outcome<Exit> run_unblock(Context& context, const std::string& range) {
    const auto name = job::parse_cidr(range).value_or(range);
    return write_gateway_api(context,
                             request_for(api::kRemoveBlock, {"unblock '" + range + "'", range}),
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
