#include "node/host/features/addresses/routes.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/features/addresses/feature.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/job/provider_name.h"
#include "node/job/text.h"
#include "node/job/words.h"
#include "node/network/rules/ipv4.h"
#include "placement/rules/address_status.h"
#include "placement/rules/slots.h"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::host::addresses {
namespace {

using placement::AddressSpec;

api::AddressNode view_candidate(const ClusterView& cluster,
                                const placement::FloatingAddress& address, const NodeId& node) {
    const auto name = display_name(cluster, node);
    if (!cluster.view().is_present(node)) {
        return {name, "absent", "is " + std::string{to_string(standing_of(cluster, node))}};
    }
    const auto found = address.nodes.find(node);
    if (found == address.nodes.end()) return {name, "checking"};
    const placement::AddressState& state = found->second;
    if (state.fit) return {name, "fit", state.problem, state.target};
    if (state.problem.empty()) return {name, "checking", {}, state.target};
    return {name, state.candidate ? "unfit" : "ineligible", state.problem, state.target};
}

const char* state_code(const placement::View& view, const AddressSpec& spec,
                       const placement::AddressStatus& status) {
    if (!status.foreign.empty()) return "conflict";
    if (status.holders.size() > 1) return "split";
    if (!status.holder) return "down";
    const auto facts = view.facts.find(*status.holder);
    const bool stays =
        facts == view.facts.end() || placement::holds_all(spec.constraints, facts->second);
    return status.is_settled && stays ? "up" : "moving";
}

// Every access token sees the note as a warning, so it quotes no error of a provider.
std::string note_on(const placement::View& view, const placement::AddressStatus& status) {
    if (auto conflict = placement::address_conflict(view, status); !conflict.empty())
        return conflict;
    if (!status.holder) return "no node holds it";
    const bool has_spare =
        status.fit.size() > 1 || (!status.fit.empty() && status.fit.front() != status.holder);
    return has_spare || view.members() == 1 ? "" : "no other node is fit to take it over";
}

api::FloatingAddress view_one(const ClusterView& cluster, const std::string& name,
                              const placement::FloatingAddress& address) {
    const AddressSpec& spec = address.spec.value();
    const auto status = placement::address_status(cluster.view(), address);
    api::FloatingAddress out{.address = name,
                             .provider = spec.provider,
                             .unwitnessed = spec.unwitnessed,
                             .external = spec.external,
                             .state = state_code(cluster.view(), spec, status),
                             .note = note_on(cluster.view(), status)};
    for (const auto& constraint : spec.constraints) {
        out.constraints.push_back(job::to_string(constraint));
    }
    if (status.holder) {
        out.node = display_name(cluster, *status.holder);
        out.since = show_time(address.nodes.at(*status.holder).since);
    }
    for (const NodeId& node : all_nodes(cluster)) {
        if (!cluster.view().has_left(node))
            out.nodes.push_back(view_candidate(cluster, address, node));
    }
    std::ranges::sort(out.nodes, {}, &api::AddressNode::node);
    return out;
}

const AddressSpec* stored_spec(const Call& call) {
    const auto& all = call.member().cluster().view().addresses;
    const auto found = all.find(call.name);
    return found == all.end() || !found->second.spec ? nullptr : &*found->second.spec;
}

http::Response no_such_address(const Call& call) {
    return not_found("there is no floating address '" + call.name + "'", "shoal address ls");
}

Result<void> check_name(const std::string& name, const AddressSpec& spec) {
    if (const auto address = network::parse_ipv4(name); address && to_string(*address) == name) {
        const std::uint32_t first = address->value >> 24U;
        if (first != 0 && first < 224 && !address->is_loopback() && !name.starts_with("169.254."))
            return {};
        return fail(Errc::Malformed,
                    name + " is a loopback, link-local, multicast or reserved address");
    }
    const bool is_dns_name = job::is_host_name(name) && lower(name) == name &&
                             name.find('.') != std::string::npos &&
                             name.find_first_not_of("0123456789.") != std::string::npos;
    if (is_dns_name && !spec.provider.empty()) return {};
    return fail(
        Errc::Malformed,
        is_dns_name
            ? "a DNS name needs a provider"
            : "expected an IPv4 address without a prefix length, or a DNS name in lower case");
}

Result<AddressSpec> requested_spec(const CallOf<api::kPutAddress>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    AddressSpec out{
        .provider = body->provider, .unwitnessed = body->unwitnessed, .external = body->external};
    for (const auto& text : body->constraints) {
        const auto constraint = job::parse_constraint(text);
        if (!constraint)
            return fail(Errc::Malformed, "constraints: expected one such as 'node.zone == west'");
        out.constraints.push_back(*constraint);
    }
    if (out.unwitnessed && out.provider.empty()) {
        return fail(Errc::Malformed,
                    "unwitnessed: it applies only to a provider; on a LAN, no majority is needed");
    }
    if (out.external && !out.provider.empty())
        return fail(Errc::Malformed, "external: it excludes a provider");
    auto checked = job::validate_constraints(out.constraints);
    if (checked && !out.provider.empty()) checked = job::check_provider_name(out.provider);
    if (checked) checked = check_name(call.name, out);
    if (!checked) return fail(checked.error());
    return out;
}

OperationResult<void> check_new_address(const Call& call) {
    const auto& cluster = call.member().cluster();
    for (const auto& member : cluster.membership().members()) {
        if (member.standing == Standing::Left || member.claim.endpoint.ip != call.name) continue;
        return reject(Errc::Conflict,
                      "it is the address of node " + display_name(cluster, member.claim.about),
                      "choose an address that no host has");
    }
    if (view_all(cluster).size() < placement::kAddressesMax) return {};
    return reject(Errc::Conflict, fmt::format("a cluster has at most {} floating addresses",
                                              placement::kAddressesMax));
}

OperationResult<void> check_in_cluster(const Call& call, const AddressSpec& spec) {
    const auto& view = call.member().cluster().view();
    const auto is_meant = [&](const auto& node) {
        return view.is_present(node.first) && placement::holds_all(spec.constraints, node.second);
    };
    if (std::ranges::none_of(view.facts, is_meant)) {
        return reject(Errc::Conflict, "no present node meets the constraints",
                      "shoal node ls -o wide");
    }
    const AddressSpec* stored = stored_spec(call);
    if (stored == nullptr) return check_new_address(call);
    if (stored->provider == spec.provider && stored->external == spec.external) return {};
    return reject(Errc::Conflict,
                  "the address exists with another value of 'provider' or 'external'",
                  "repeat that value, or first run: shoal address rm " + call.name);
}

// An address that was just removed is added again only after the nodes have withdrawn their facts,
// which would otherwise be taken for new results.
void write_when_withdrawn(Node& node, const agent::ClientWrite& write, Instant deadline,
                          const WriteCallback& done) {
    if (node.member() == nullptr) return done(reject(Errc::Conflict, "this node is in no cluster"));
    const auto& cluster = node.member()->cluster();
    const auto name = write.key.substr(placement::kAddressPrefix.size());
    const auto found = cluster.view().addresses.find(name);
    const auto is_present = [&](const auto& one) { return cluster.view().is_present(one.first); };
    if (found != cluster.view().addresses.end() && !found->second.spec &&
        node.clock().now() < deadline && std::ranges::any_of(found->second.nodes, is_present)) {
        return node.changes().await(
            {write.key}, node.changes().now(), std::chrono::seconds{1},
            [&node, write, deadline, done] { write_when_withdrawn(node, write, deadline, done); });
    }
    node.member()->write(write, completing(cluster, write.submission, "address " + name, done));
}

void write_spec(const Call& call, std::optional<Blob> body, const WriteOptions& options,
                const Reply<api::WrittenAddress>& reply) {
    write_when_withdrawn(call.node,
                         {.key = std::string{placement::kAddressPrefix} + call.name,
                          .body = std::move(body),
                          .submission = options.submission,
                          .wall = call.clock().wall(),
                          .acks = options.acks,
                          .only_if_absent = options.if_absent},
                         call.clock().now() + std::chrono::seconds{10},
                         reply.after_write({.address = call.name}));
}

}  // namespace

std::vector<api::FloatingAddress> view_all(const ClusterView& cluster) {
    std::vector<api::FloatingAddress> out;
    for (const auto& [name, address] : cluster.view().addresses) {
        if (address.spec) out.push_back(view_one(cluster, name, address));
    }
    return out;
}

void list_all(const CallOf<api::kListAddresses>& call) {
    call.reply(view_all(call.member().cluster()));
}

void put_one(const CallOf<api::kPutAddress>& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    const auto spec = requested_spec(call);
    if (!spec) return call.respond(error(spec.error()));
    if (const auto good = check_in_cluster(call, *spec); !good)
        return call.respond(error(good.error()));
    write_spec(call, Blob{placement::encode_address(*spec)}, *options, call.reply);
}

void take_one(const CallOf<api::kTakeAddress>& call) {
    if (stored_spec(call) == nullptr) return call.respond(no_such_address(call));
    const auto begun = call.features.get<AddressesFeature>().take_over(call.name);
    if (!begun) return call.respond(error(begun.error()));
    call.reply({.address = call.name});
}

void delete_one(const CallOf<api::kRemoveAddress>& call) {
    auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    options->if_absent = false;
    const auto key = std::string{placement::kAddressPrefix} + call.name;
    if (stored_spec(call) == nullptr &&
        !was_written(call.member().cluster(), key, options->submission)) {
        return call.respond(no_such_address(call));
    }
    write_spec(call, std::nullopt, *options, call.reply);
}

}  // namespace shoal::host::addresses
