// The routes for join tokens and the member list, and the checks that they share.
#pragma once

#include "node/api/endpoints/members.h"
#include "node/api/warning.h"
#include "node/host/router/typed_call.h"

#include <optional>

namespace shoal::host {

// Returns the response that refuses the call, unless the caller is in the audience and this node is
// in a cluster.
[[nodiscard]] std::optional<http::Response> refuse_outsider(const Call& call,
                                                            const api::Operation& operation,
                                                            Audience audience);

// Conflict: this node is revoked, is left out, or has lost its list.
[[nodiscard]] OperationResult<void> require_listed(const Member& member);

// token_routes.cpp
[[nodiscard]] api::Warnings join_token_warnings(const Member& member);
void show_join_token(const CallOf<api::kShowJoinToken>& call);
void list_join_tokens(const CallOf<api::kListJoinTokens>& call);
void add_join_token(const CallOf<api::kAddJoinToken>& call);
void remove_join_token(const CallOf<api::kRemoveJoinToken>& call);

// list_routes.cpp
void show_member_plan(const CallOf<api::kShowMemberPlan>& call);
void secure_cluster(const CallOf<api::kSecureCluster>& call);
void revoke_nodes(const CallOf<api::kRevokeNodes>& call);
void recover_cluster(const CallOf<api::kRecoverCluster>& call);

}  // namespace shoal::host
