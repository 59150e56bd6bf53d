// The routes for join tokens and the member list, and the checks that they share.
#pragma once

#include "node/host/router/call.h"

#include <optional>

namespace shoal::host {

// Returns the response that refuses the call, unless the caller is in the audience and this node is
// in a cluster.
[[nodiscard]] std::optional<http::Response> refuse_outsider(const Call& call, Audience audience);

// Conflict: this node is revoked, is left out, or has lost its list.
[[nodiscard]] OperationResult<void> require_listed(const Member& member);

// token_routes.cpp
void show_join_token(const Call& call);
void list_join_tokens(const Call& call);
void add_join_token(const Call& call);
void remove_join_token(const Call& call);

// list_routes.cpp
void show_member_plan(const Call& call);
void secure_cluster(const Call& call);
void revoke_nodes(const Call& call);
void recover_cluster(const Call& call);

}  // namespace shoal::host
