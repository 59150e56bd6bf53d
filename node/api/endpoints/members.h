// How nodes enter and leave a cluster: init, join, join tokens and the member list.
#pragma once

#include "node/api/endpoints/access.h"

namespace shoal::api {

struct NewCluster {
    bool secure = false;
};

SHOAL_FIELDS(NewCluster, ROW(secure).if_set());

struct CreatedCluster {
    std::string cluster{};
    bool created = false;
    std::string address{};
    std::string trust{};
};

SHOAL_FIELDS(CreatedCluster, ROW(cluster), ROW(created), ROW(address), ROW(trust));

inline constexpr Endpoint<CreatedCluster, NewCluster> kCreateCluster{"POST",
                                                                     "/v1/init",
                                                                     Permission::Administer,
                                                                     "creates a cluster",
                                                                     {.who = Who::NoNode}};

struct JoinBody {
    std::optional<std::vector<std::string>> seeds{};
    std::optional<std::string> token{};
    bool again = false;
    bool force = false;
};

SHOAL_FIELDS(JoinBody, ROW(seeds).optional(false), ROW(token).optional(false), ROW(again).if_set(),
             ROW(force).if_set());

struct JoinedCluster {
    std::string cluster{};
    bool joined = false;
    std::string state{};
    std::string previous_id{};
};

SHOAL_FIELDS(JoinedCluster, ROW(cluster), ROW(joined), ROW(state), ROW(previous_id).or_null());

inline constexpr Endpoint<JoinedCluster, JoinBody> kJoinCluster{"POST",
                                                                "/v1/join",
                                                                Permission::Administer,
                                                                "joins an existing cluster",
                                                                {.who = Who::NoNode}};

struct LeaveBody {
    bool now = false;
    std::optional<std::int64_t> deadline_ms{};
    bool abandon_volumes = false;
};

SHOAL_FIELDS(LeaveBody, ROW(now).optional(), ROW(deadline_ms).duration().at_most(86'400'000),
             ROW(abandon_volumes).if_set());

struct LeavingNode {
    std::string state{};
};

SHOAL_FIELDS(LeavingNode, ROW(state));

inline constexpr Endpoint<LeavingNode, LeaveBody> kLeaveCluster{
    "POST",
    "/v1/leave",
    Permission::Administer,
    "moves or stops the node's replicas, leaves the cluster and exits the agent",
    {.who = Who::Everybody}};

struct ResetReport {
    std::vector<std::string> deleted{};
};

SHOAL_FIELDS(ResetReport, ROW(deleted));

inline constexpr Endpoint<ResetReport, Empty> kResetNode{
    "POST",
    "/v1/reset",
    Permission::Administer,
    "deletes all data of the cluster from this node",
    {.who = Who::NoNode}};

struct JoinSecret {
    std::string token{};
    std::string address{};
};

SHOAL_FIELDS(JoinSecret, ROW(token), ROW(address));

inline constexpr Endpoint<JoinSecret> kShowJoinToken{"GET",
                                                     "/v1/token",
                                                     Permission::Administer,
                                                     "returns the join token",
                                                     {.who = Who::Socket}};

struct JoinToken {
    std::string id{};
    std::string created{};
    std::string expires{};
    bool expired = false;
    std::optional<std::uint32_t> uses{};
    std::uint64_t used = 0;
    std::string made_on{};
};

SHOAL_SCHEMA("JoinToken", JoinToken, ROW(id), ROW(created), ROW(expires).or_null(), ROW(expired),
             ROW(uses).or_null(), ROW(used), ROW(made_on));

inline constexpr Endpoint<std::vector<JoinToken>> kListJoinTokens{
    "GET",
    "/v1/tokens",
    Permission::Administer,
    "lists the join tokens, without their secrets",
    {.who = Who::Socket}};

struct NewJoinToken {
    std::optional<std::int64_t> lifetime_ms{};
    std::optional<std::uint32_t> uses{};
};

SHOAL_FIELDS(NewJoinToken,
             ROW(lifetime_ms)
                 .fractional_duration()
                 .at_most(kTokenLifetimeMaxMs)
                 .expects(kExpectedTokenLifetime),
             ROW(uses).at_most(10'000));

struct AddedJoinToken {
    JoinToken details{};
    JoinSecret secret{};
};

SHOAL_FIELDS(AddedJoinToken, FLAT(details), FLAT(secret));

inline constexpr Endpoint<AddedJoinToken, NewJoinToken> kAddJoinToken{"POST",
                                                                      "/v1/tokens",
                                                                      Permission::Administer,
                                                                      "creates a join token",
                                                                      {.who = Who::Socket}};

inline constexpr Endpoint<WrittenId> kRemoveJoinToken{"DELETE",
                                                      "/v1/tokens/{id}",
                                                      Permission::Administer,
                                                      "removes a join token",
                                                      {.who = Who::Socket}};

struct ListedNode {
    std::string name{};
    std::string id{};
    std::string standing{};
    std::string first_seen{};
};

SHOAL_SCHEMA("ListedNode", ListedNode, ROW(name), ROW(id), ROW(standing),
             ROW(first_seen).or_null());

struct MemberPlan {
    std::vector<ListedNode> members{};
    std::vector<ListedNode> revoked{};
    std::vector<std::string> left_out{};
    std::vector<std::string> volumes{};
    std::vector<std::string> secrets{};
    std::vector<std::string> logins{};
    std::vector<std::string> webhooks{};
};

SHOAL_SCHEMA("MemberPlan", MemberPlan, ROW(members), ROW(revoked), ROW(left_out), ROW(volumes),
             ROW(secrets), ROW(logins), ROW(webhooks));

struct MemberPlanQuery {
    std::optional<std::string> revoke{};  // separated by commas
    std::optional<std::uint64_t> joined_since_ms{};
};

SHOAL_FIELDS(MemberPlanQuery, ROW(revoke),
             ROW(joined_since_ms).duration().expects("a number, or a duration"));

inline constexpr Endpoint<MemberPlan, None, MemberPlanQuery> kShowMemberPlan{
    "GET",
    "/v1/cluster/plan",
    Permission::Administer,
    "returns what securing the cluster or revoking nodes would do",
    {.who = Who::Socket}};

struct SignedMemberPlan {
    MemberPlan plan{};
    bool changed = false;
    std::vector<std::string> unconfirmed{};
};

SHOAL_FIELDS(SignedMemberPlan, FLAT(plan), ROW(changed), ROW(unconfirmed));

struct ConfirmedMembers {
    std::optional<std::vector<std::string>> members{};  // the IDs that the operator has confirmed
};

SHOAL_FIELDS(ConfirmedMembers, ROW(members));

inline constexpr Endpoint<SignedMemberPlan, ConfirmedMembers> kSecureCluster{
    "POST",
    "/v1/cluster/secure",
    Permission::Administer,
    "gives the cluster a member list",
    {.who = Who::Socket}};

struct Revocation {
    std::vector<std::string> nodes{};
    std::optional<std::vector<std::string>> members{};  // the IDs that the operator has confirmed
};

SHOAL_FIELDS(Revocation, ROW(nodes), ROW(members));

inline constexpr Endpoint<SignedMemberPlan, Revocation> kRevokeNodes{
    "POST",
    "/v1/cluster/revoke",
    Permission::Administer,
    "revokes nodes, and ends all tokens",
    {.who = Who::Socket}};

struct RecoveredCluster {
    std::vector<std::string> members{};
};

SHOAL_FIELDS(RecoveredCluster, ROW(members));

inline constexpr Endpoint<RecoveredCluster, Empty> kRecoverCluster{
    "POST",
    "/v1/cluster/recover",
    Permission::Administer,
    "starts a new member list with this node alone",
    {.who = Who::Socket}};

}  // namespace shoal::api
