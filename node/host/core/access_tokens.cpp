#include "node/host/core/access_tokens.h"

#include "node/agent/outdated.h"
#include "node/api/access_token.h"
#include "node/api/content.h"
#include "node/base/ascii.h"
#include "node/base/level.h"
#include "node/host/core/node_names.h"
#include "node/platform/http/admission.h"
#include "node/platform/sys/lowered_limit.h"
#include "trust/signed_entry.h"

#include <sodium.h>

#include <cstdint>
#include <utility>
#include <variant>

namespace shoal::host {
namespace {

// For this long, an ended service token can still renew its registrations.
constexpr std::int64_t kEndedTokenKeptMs = 86'400'000;

Digest hash_of_token(const Member& member, std::string_view text) {
    return member.sight().signer.digest(
        ByteView{reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

std::optional<access::TokenRecord> token_record_in(const Blob& payload, std::string_view name) {
    auto record = access::decode_token_record(payload.view());
    if (!record || record->grant.name != name) return std::nullopt;
    return std::move(*record);
}

bool is_token_of(const Member& member, const access::TokenRecord& record, std::string_view text) {
    const Digest hash = hash_of_token(member, text);
    return !record.has_expired(member.clock().wall()) &&
           sodium_memcmp(hash.bytes.data(), record.hash.bytes.data(), hash.bytes.size()) == 0;
}

std::optional<access::Grant> grant_from_relay(const std::string& text) {
    const auto bytes = api::from_base64(text);
    if (!bytes) return std::nullopt;
    auto grant = access::decode_grant(to_bytes(*bytes));
    if (!grant) return std::nullopt;
    return std::move(*grant);
}

// Such a node still accepts tokens that were removed.
bool is_from_outdated_node(const Node& node, const http::Request& request) {
    const auto* relay = std::get_if<http::RelayPeer>(&request.peer);
    return relay != nullptr && node.member() != nullptr &&
           agent::read_outdated(node.member()->cluster().store()).contains(relay->node);
}

// Only for counting and removing tokens. A thousand signatures would block the loop.
std::vector<access::TokenRecord> unverified_access_tokens(const Member& member) {
    std::vector<access::TokenRecord> out;
    for (const auto& name : stored_token_names(member, access_token_key(""))) {
        const Blob& body = member.cluster().store().find(access_token_key(name))->body;
        const auto payload = trust::unverified_payload(member.cluster().trust().list(), body.view(),
                                                       member.signer());
        auto record = payload ? token_record_in(*payload, name) : std::nullopt;
        if (record) out.push_back(std::move(*record));
    }
    return out;
}

}  // namespace

std::vector<std::string> stored_token_names(const Member& member, const std::string& prefix) {
    std::vector<std::string> out;
    const auto& entries = member.cluster().store().map().all();
    for (auto at = entries.lower_bound(prefix);
         at != entries.end() && at->first.starts_with(prefix); ++at) {
        const auto& [key, held] = *at;
        if (!held.versions.at(held.winner).tombstone) out.push_back(key.substr(prefix.size()));
    }
    return out;
}

std::string access_token_key(std::string_view name) {
    return std::string{"access/"}.append(name);
}

std::optional<access::TokenRecord> find_access_token(const Member& member, std::string_view name) {
    const auto key = access_token_key(name);
    const auto* version = member.cluster().store().find(key);
    if (version == nullptr || version->tombstone) return std::nullopt;
    const auto entry = trust::open_entry(member.cluster().trust().list(), key, version->body.view(),
                                         member.sight().signer);
    if (!entry) return std::nullopt;
    return token_record_in(entry->payload, name);
}

std::vector<access::TokenRecord> all_access_tokens(const Member& member) {
    std::vector<access::TokenRecord> out;
    for (const auto& name : stored_token_names(member, access_token_key(""))) {
        auto record = find_access_token(member, name);
        if (record) out.push_back(std::move(*record));
    }
    return out;
}

Result<IssuedToken> issue_access_token(const Member& member, access::TokenRecord record) {
    const auto secret = Secret::random(api::kAccessSecretBytes);
    std::string text{api::kAccessTokenPrefix};
    text.append(record.grant.name).append("-").append(hex_encode(secret.view()));
    record.hash = hash_of_token(member, text);
    auto entry =
        trust::sign_entry(member.cluster().trust().list(), access_token_key(record.grant.name),
                          Blob{access::encode_token_record(record)}, member.sight().signer);
    if (!entry) return fail(entry.error());
    return IssuedToken{std::move(text), Blob{std::move(*entry)}};
}

std::size_t access_token_limit() {
    return lowered_in_tests(1000);
}

std::size_t count_access_tokens(const Member& member) {
    auto tokens = unverified_access_tokens(member);
    std::erase_if(tokens, [&](const auto& one) { return one.has_expired(member.clock().wall()); });
    return tokens.size();
}

void remove_ended_tokens(Member& member, const std::string& prefix) {
    const WallTime now = member.clock().wall();
    for (const auto& name : stored_token_names(member, prefix)) {
        const auto key = prefix + name;
        const auto& version = *member.cluster().store().find(key);
        // A new token also looks ended until the member list that it refers to has arrived.
        if (version.wall.ms > now.ms - kEndedTokenKeptMs) continue;
        const auto entry = trust::open_ended_entry(member.cluster().trust().list(), key,
                                                   version.body.view(), member.sight().signer);
        if (!entry || entry->ended.ms > now.ms - kEndedTokenKeptMs) continue;
        member.write({.key = key, .submission = WriteOptions{}.submission, .wall = now},
                     [](const store::WriteDone& /*written*/) {});
    }
}

void remove_expired_access_tokens(Member& member) {
    remove_ended_tokens(member, access_token_key(""));
    const WallTime yesterday{member.clock().wall().ms - kEndedTokenKeptMs};
    for (const auto& token : unverified_access_tokens(member)) {
        if (!token.has_expired(yesterday)) continue;
        write_access_token(member, token.grant.name, std::nullopt, {},
                           [](const auto& /*written*/) {});
    }
}

OperationResult<void> check_new_access_token(const Member& member, const access::Grant& grant) {
    const auto& name = grant.name;
    if (find_access_token(member, name)) {
        return reject(
            Errc::Conflict, "the access token '" + name + "' exists already",
            "choose another name, and when no client uses this one: shoal access rm " + name);
    }
    if (count_access_tokens(member) < access_token_limit()) return {};
    return reject(Errc::Conflict, "a cluster has at most 1000 access tokens",
                  "remove one with shoal access rm NAME");
}

void write_access_token(Member& member, const std::string& name, std::optional<Blob> entry,
                        const WriteOptions& options, WriteCallback done) {
    member.write({.key = access_token_key(name),
                  .body = std::move(entry),
                  .submission = options.submission,
                  .wall = member.clock().wall(),
                  .acks = options.acks},
                 completing(member.cluster(), options.submission, "access token '" + name + "'",
                            std::move(done)));
}

std::optional<access::Grant> verify_access_token(const Node& node, std::string_view text) {
    const Member* member = node.member();
    const auto name = api::access_token_name(text);
    if (member == nullptr || name.empty()) return std::nullopt;
    auto record = find_access_token(*member, name);
    if (!record || !is_token_of(*member, *record, text)) return std::nullopt;
    return std::move(record->grant);
}

std::optional<access::Grant> verify_ended_service_token(const Node& node, std::string_view text) {
    const Member* member = node.member();
    const auto name = api::access_token_name(text);
    if (member == nullptr || name.empty()) return std::nullopt;
    const auto key = access_token_key(name);
    const auto* version = member->cluster().store().find(key);
    if (version == nullptr || version->tombstone) return std::nullopt;
    const auto entry = trust::open_ended_entry(member->cluster().trust().list(), key,
                                               version->body.view(), member->sight().signer);
    if (!entry || node.clock().wall().ms - entry->ended.ms >= kEndedTokenKeptMs)
        return std::nullopt;
    auto record = token_record_in(entry->payload, name);
    if (!record || record->grant.role != access::Role::Service) return std::nullopt;
    if (!is_token_of(*member, *record, text)) return std::nullopt;
    return std::move(record->grant);
}

std::optional<Caller> authenticate(const Node& node, const http::Request& request) {
    Caller caller{.peer = request.peer, .has_token = request.token.has_value()};
    std::optional<access::Grant> grant = access::Grant{};
    const bool is_stranger = std::holds_alternative<http::TcpPeer>(request.peer);
    if (is_stranger && http::is_login_request(request)) {
        caller.has_token = true;
        grant = access::Grant{"ui-login", access::Role::Read, {"ui-login"}};
    } else if ((is_stranger && !caller.has_token) || is_from_outdated_node(node, request)) {
        grant.reset();
    } else if (caller.is_node()) {
        if (!request.caller.empty()) grant = grant_from_relay(request.caller);
    } else if (caller.has_token && !request.has_api_token) {
        grant = verify_access_token(node, request.token.value_or(""));
    }
    if (!grant) return std::nullopt;
    caller.grant = std::move(*grant);
    return caller;
}

http::Response unauthorized_response() {
    return http::to_response(http::Refusal{401, "unauthorized",
                                           "the access token is missing, wrong or expired",
                                           "an administrator creates one with 'shoal access add'"});
}

OperationResult<std::string> relayed_caller(const ClusterView& cluster, const Caller& caller,
                                            const NodeId& to) {
    if (caller.grant.name.empty()) return std::string{};
    const auto facts = cluster.view().facts.find(to);
    const bool has_roles =
        facts != cluster.view().facts.end() && facts->second.level >= kSupportedLevel;
    if (!has_roles && !caller.grant.is_admin()) {
        const auto name = display_name(cluster, to);
        return reject(
            Errc::Conflict,
            "node " + name + " runs an older shoal, which may not apply this token's role",
            "upgrade " + name + ", or use a token with the role admin");
    }
    return api::to_base64(to_text(access::encode_grant(caller.grant)));
}

}  // namespace shoal::host
