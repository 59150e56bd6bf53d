// The access tokens in the cluster state, and the authentication of requests. Only this file reads
// and builds the entries "access/NAME".
#pragma once

#include "node/access/grant.h"
#include "node/host/core/access.h"
#include "node/host/core/node.h"
#include "node/platform/http/message.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

[[nodiscard]] std::string access_token_key(std::string_view name);

// These two include expired tokens, and leave out entries that are not valid, or that a
// revocation has ended.
[[nodiscard]] std::optional<access::TokenRecord> find_access_token(const Member& member,
                                                                   std::string_view name);
[[nodiscard]] std::vector<access::TokenRecord> all_access_tokens(const Member& member);

struct IssuedToken {
    std::string text{};  // the secret, which only the client gets
    Blob entry{};        // the value of its key in the cluster state
};

// Draws a secret for a token with this grant and these times. Denied: this node is not a
// member.
[[nodiscard]] Result<IssuedToken> issue_access_token(const Member& member,
                                                     access::TokenRecord record);

// Conflict: the name is taken, there are too many tokens, or a node is too old for them.
[[nodiscard]] OperationResult<void> check_new_access_token(const Member& member,
                                                           const access::Grant& grant);

// The tokens that have not expired.
[[nodiscard]] std::size_t count_access_tokens(const Member& member);
[[nodiscard]] std::size_t access_token_limit();

// These two serve access tokens and join tokens, by the prefix of their keys. The second removes
// those that a revocation ended over a day ago. The revocation stays in the member list.
[[nodiscard]] std::vector<std::string> stored_token_names(const Member& member,
                                                          const std::string& prefix);
void remove_ended_tokens(Member& member, const std::string& prefix);

// Removes the tokens that expired or were ended more than a day ago.
void remove_expired_access_tokens(Member& member);

// Without an entry, the token is removed.
void write_access_token(Member& member, const std::string& name, std::optional<Blob> entry,
                        const WriteOptions& options, WriteCallback done);

// Returns nothing if the text is not a token of this cluster, or if the token has expired.
[[nodiscard]] std::optional<access::Grant> verify_access_token(const Node& node,
                                                               std::string_view text);

// Returns the grant of a service token that a revocation has ended less than a day ago. It may
// still renew its registrations, which would otherwise all expire at once.
[[nodiscard]] std::optional<access::Grant> verify_ended_service_token(const Node& node,
                                                                      std::string_view text);

// Returns the caller of a request to shoal's own API, or nothing if its token is not valid. A
// request with a token has the rights of that token, also on the UNIX socket.
[[nodiscard]] std::optional<Caller> authenticate(const Node& node, const http::Request& request);

// The response to a request without a valid token.
[[nodiscard]] http::Response unauthorized_response();

// Returns the value of Request::caller for a request that is relayed to that node. Conflict: the
// node would ignore the caller's role.
[[nodiscard]] OperationResult<std::string> relayed_caller(const ClusterView& cluster,
                                                          const Caller& caller, const NodeId& to);

}  // namespace shoal::host
