// What a node understands of what others write, as a number that it tells all others.
//
// A new kind of thing (a member of a job, a state) has the level of the first version that knows
// it, and is written only while every member of the cluster is at that level. So nodes of two
// versions live together, and an upgrade goes node by node.
#pragma once

#include <cstdint>

namespace shoal {

inline constexpr std::uint32_t kFirstLevel = 1;  // shoal 0.1.0, which tells none
// Level 2 keeps what it does not know of a job, and knows that a job may go without the filter of
// system calls. Level 3 knows ports that replicas share, and networks that keep siblings apart.
inline constexpr std::uint32_t kOneNetworkLevel = 3;
// Level 4 knows reservations, templates, port ranges and files that are stored by their digest.
inline constexpr std::uint32_t kReservationLevel = 4;
// It also knows notes, update settings and rollbacks.
inline constexpr std::uint32_t kReleaseLevel = 4;
// It also knows access tokens, and applies the role of a relayed request.
inline constexpr std::uint32_t kAccessLevel = 4;
// Its nodes keep an audit log of the requests that they relay.
inline constexpr std::uint32_t kAuditLevel = 4;
// Its nodes support a signed member list.
inline constexpr std::uint32_t kMemberListLevel = 4;
// Its nodes pass changes down a tree, and compare their stores by sketches.
inline constexpr std::uint32_t kTreeLevel = 4;
// Level 5 releases the jobs of a project together, and knows more settings of routes and probes.
inline constexpr std::uint32_t kProjectReleaseLevel = 5;
// Level 6 knows containers without a network, and files that belong to a container's user.
inline constexpr std::uint32_t kNoNetworkLevel = 6;
inline constexpr std::uint32_t kUserOwnedLevel = 6;
// It also knows priorities and the messages of waiting lines.
inline constexpr std::uint32_t kWaitingLineLevel = 6;
// It also reads the packed results of large batches.
inline constexpr std::uint32_t kPackedResultsLevel = 6;
// Its nodes rebalance automatically, and keep a timeline.
inline constexpr std::uint32_t kAutoRebalanceLevel = 6;
inline constexpr std::uint32_t kTimelineLevel = 6;
// Its nodes resume failed runs.
inline constexpr std::uint32_t kResumeLevel = 6;
// Level 7 is open: no release has it, so new fields and states belong to it. A rule for older
// nodes names the level that it needs and never kLevel, or it would change with the next level.
inline constexpr std::uint32_t kLevel = 7;
// Level 7 refuses to split a volume, rolls back by default, and knows the options that turn such
// defaults off.
inline constexpr std::uint32_t kSafeDefaultsLevel = 7;

}  // namespace shoal
