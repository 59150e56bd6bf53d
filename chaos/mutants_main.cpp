// shoal-mutants: the simulator proves itself. Each seeded bug of node/base/mutant.h is switched on
// alone and must be caught by one of the invariants that are there for it, within so many seeds;
// with none switched on the same seeds must pass.
//
// Each seed runs in a process of its own, so that a bug that trips a check inside a machine is seen
// as what it is.
//
//     shoal-mutants [BUG | --share K/N]      one bug, or every N-th of them from the K-th on
#include "chaos/apart.h"
#include "chaos/run.h"
#include "chaos/scenarios/scenarios.h"
#include "node/base/check.h"
#include "node/base/mutant.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>
#include <utility>
#include <vector>

namespace {

using namespace shoal;
using namespace shoal::chaos;

struct Case {
    Mutant mutant = Mutant::None;
    const char* name = "";
    std::vector<std::string> caught_by{};  // any of these
    std::uint32_t nodes = 3;
    bool everyday = false;  // whether the run goes on with everyday use, where alone the bug shows
    const NamedScenario* scenario = nullptr;  // replaces the general run

    [[nodiscard]] bool expects(const std::string& invariant) const {
        return std::find(caught_by.begin(), caught_by.end(), invariant) != caught_by.end();
    }
};

constexpr std::uint64_t kSeeds = 200;
// Of these, so many go on with everyday use when no bug is switched on: it takes longer than all
// else, and its bugs are caught in the first seeds.
constexpr std::uint64_t kEverydaySeeds = 20;

Case in_scenario(const char* scenario, Mutant mutant, const char* name,
                 std::vector<std::string> caught_by) {
    const NamedScenario* found = find_scenario(scenario);
    SHOAL_CHECK(found != nullptr);
    return {.mutant = mutant, .name = name, .caught_by = std::move(caught_by), .scenario = found};
}

const std::vector<Case>& cases() {
    static const std::vector<Case> kAll{
        {Mutant::AcceptStaleAlive, "AcceptStaleAlive", {"S8", "L1"}},
        {Mutant::ReuseIncarnation, "ReuseIncarnation", {"S8", "L1"}},
        {Mutant::IgnoreRefutation, "IgnoreRefutation", {"L1"}},
        {Mutant::NeverProbeUnreachable, "NeverProbeUnreachable", {"L1", "L11"}},
        {Mutant::BelieveRelays, "BelieveRelays", {"S27"}},
        {Mutant::BelieveAnyVerdict, "BelieveAnyVerdict", {"S26"}},
        {Mutant::IgnoreAnsweredVote, "IgnoreAnsweredVote", {"S26"}},
        {Mutant::DenyAnswer, "DenyAnswer", {"S26"}},
        {Mutant::CountThePresent, "CountThePresent", {"S26"}, 5},
        in_scenario("missed-news", Mutant::NeverCompareTables, "NeverCompareTables", {"L56"}),
        {Mutant::VoteUnseen, "VoteUnseen", {"S26"}},
        {Mutant::CountVotesAgain, "CountVotesAgain", {"S26"}, 5},
        {Mutant::LetAccuserVote, "LetAccuserVote", {"S26"}},
        {Mutant::NeverForgive, "NeverForgive", {"L1"}, 8},
        {Mutant::SkipFloorCheck, "SkipFloorCheck", {"S5", "L2", "S4"}},
        {Mutant::AckBeforeSync, "AckBeforeSync", {"S15"}},
        {Mutant::LowerVersionWins, "LowerVersionWins", {"S4", "L2", "S15"}},
        {Mutant::ReuseSeqAfterRollback, "ReuseSeqAfterRollback", {"S2", "S4", "S5", "L2", "L6"}, 4},
        {Mutant::AcceptUnsignedDelta, "AcceptUnsignedDelta", {"S2", "S5", "L2", "L4", "L5"}, 2},
        {Mutant::AcceptUnsignedHead, "AcceptUnsignedHead", {"S2", "S5", "L2", "L4", "L5"}, 2},
        {Mutant::NeverSync, "NeverSync", {"L2", "L3"}},
        in_scenario("tree", Mutant::SendToAll, "SendToAll", {"G1"}),
        in_scenario("tree", Mutant::NeverForward, "NeverForward", {"G1"}),
        in_scenario("tree", Mutant::NeverAnnounce, "NeverAnnounce", {"G2"}),
        in_scenario("tree", Mutant::TrustPartialSketch, "TrustPartialSketch", {"G3"}),
        in_scenario("tree", Mutant::NeverPace, "NeverPace", {"G4"}),
        in_scenario("tree", Mutant::DelayUrgentFacts, "DelayUrgentFacts", {"G4"}),
        {Mutant::StartBeforeSync, "StartBeforeSync", {"S6"}},
        {Mutant::OverCommit, "OverCommit", {"S1"}, 3, true},
        {Mutant::AcceptLowerEpoch, "AcceptLowerEpoch", {"S7", "S28"}},
        {Mutant::IgnoreWinner, "IgnoreWinner", {"L3"}},
        {Mutant::YieldToTheOld, "YieldToTheOld", {"L3", "L4", "L6"}},
        {Mutant::ForgetLedgerOnBoot, "ForgetLedgerOnBoot", {"S7", "S10", "S19", "L3", "L4", "S1"}},
        {Mutant::ReplaceNobody, "ReplaceNobody", {"L3", "L6"}},
        {Mutant::BidInTrouble, "BidInTrouble", {"S18"}},
        {Mutant::IgnoreVolumes, "IgnoreVolumes", {"S19"}},
        in_scenario("shares", Mutant::MakeMissing, "MakeMissing", {"S19"}),
        {Mutant::PermitAnything, "PermitAnything", {"S40"}},
        {Mutant::AnswerForTheDead, "AnswerForTheDead", {"S42"}},
        {Mutant::LeaveOrphans, "LeaveOrphans", {"L12"}},
        {Mutant::KeepTakenOver, "KeepTakenOver", {"L12"}},
        {Mutant::ReclaimTakenOver, "ReclaimTakenOver", {"L12"}},
        {Mutant::BidWithoutDevice, "BidWithoutDevice", {"S41"}},
        {Mutant::StartBeside, "StartBeside", {"S19", "S1"}},
        {Mutant::HealthyOnStart, "HealthyOnStart", {"S21"}},
        {Mutant::IgnoreUnhealthy, "IgnoreUnhealthy", {"L3", "L4", "L6"}},
        {Mutant::ForgetEnds, "ForgetEnds", {"S28"}},
        {Mutant::LeaveRunning, "LeaveRunning", {"S29"}},
        {Mutant::AwardUnheard, "AwardUnheard", {"L3", "S32"}},
        {Mutant::TakeAlong, "TakeAlong", {"S31"}},
        {Mutant::MissLeavers, "MissLeavers", {"L2"}},
        {Mutant::UpdateTheWholeOnly, "UpdateTheWholeOnly", {"L6"}},
        {Mutant::StayAnywhere, "StayAnywhere", {"L7"}},
        in_scenario("backlog", Mutant::MissRoom, "MissRoom", {"L9"}),
        {Mutant::MissNewcomers, "MissNewcomers", {"L9"}, 3, true},
        {Mutant::MissNewFacts, "MissNewFacts", {"L9"}, 3, true},
        {Mutant::MissDependents, "MissDependents", {"L9", "L3"}, 3, true},
        {Mutant::MissDeadlines, "MissDeadlines", {"L3", "L6", "L9"}, 3, true},
        {Mutant::KeepGoneJobs, "KeepGoneJobs", {"L10"}, 3, true},
        {Mutant::KeepEndedSlots, "KeepEndedSlots", {"L10"}, 3, true},
        {Mutant::RunOnceTwice, "RunOnceTwice", {"S30"}},
        {Mutant::RemoveTooSoon, "RemoveTooSoon", {"S39"}},
        {Mutant::KeepEndedJobs, "KeepEndedJobs", {"L8"}},
        in_scenario("expiry", Mutant::RemoveInACut, "RemoveInACut", {"S71"}),
        in_scenario("expiry", Mutant::ExpireByWall, "ExpireByWall", {"S70"}),
        {Mutant::IgnoreOrder, "IgnoreOrder", {"S20"}},
        {Mutant::ForgetSlotOwner, "ForgetSlotOwner", {"L3"}},
        {Mutant::KeepBuriedLogs, "KeepBuriedLogs", {"S25", "L2"}, 5},
        in_scenario("late-return", Mutant::AdmitOutdatedNode, "AdmitOutdatedNode", {"H1"}),
        {Mutant::KeepOldBodies, "KeepOldBodies", {"S33"}},
        {Mutant::KeepDeletedBodies, "KeepDeletedBodies", {"S33"}},
        {Mutant::DeleteNeededFiles, "DeleteNeededFiles", {"S50"}},
        {Mutant::FillTheRegistry, "FillTheRegistry", {"S34"}, 1},
        {Mutant::BelieveGenerations, "BelieveGenerations", {"S35", "L3", "L6"}},
        {Mutant::ForgetRefusedRows, "ForgetRefusedRows", {"L5", "S15"}},
        {Mutant::IgnoreDamping, "IgnoreDamping", {"S23"}, 5},
        {Mutant::NeverBrake, "NeverBrake", {"S22"}, 12},
        {Mutant::BidWhileUnwell, "BidWhileUnwell", {"S24"}, 5},
        {Mutant::ShareWithAnyJob, "ShareWithAnyJob", {"S43"}},
        in_scenario("older-node", Mutant::NeverSeal, "NeverSeal", {"S46"}),
        in_scenario("older-node", Mutant::WaitForOlder, "WaitForOlder", {"L14"}),
        {Mutant::KeepChosenPorts, "KeepChosenPorts", {"S43"}},
        in_scenario("batches", Mutant::IgnoreParallelism, "IgnoreParallelism", {"S73"}),
        in_scenario("batches", Mutant::ForgetAttempts, "ForgetAttempts", {"S74"}),
        in_scenario("batches", Mutant::IgnoreTimeout, "IgnoreTimeout", {"L25"}),
        in_scenario("backlog", Mutant::TasksPassTheLine, "TasksPassTheLine", {"L60"}),
        in_scenario("backlog", Mutant::KeepRoomInVain, "KeepRoomInVain", {"L61"}),
        in_scenario("backlog", Mutant::StayInLine, "StayInLine", {"L61"}),
        in_scenario("backlog", Mutant::IgnoreShares, "IgnoreShares", {"L63"}),
        in_scenario("backlog", Mutant::UpdateSkipsLine, "UpdateSkipsLine", {"S121"}),
        in_scenario("full-failover", Mutant::ReplaceAllAtOnce, "ReplaceAllAtOnce", {"L65"}),
        in_scenario("full-failover", Mutant::StandbyKeepsNoRoom, "StandbyKeepsNoRoom", {"L64"}),
        in_scenario("volume-room", Mutant::StayStranded, "StayStranded", {"L74"}),
        in_scenario("volume-room", Mutant::FinishNeedlessMove, "FinishNeedlessMove", {"S198"}),
        in_scenario("volume-room", Mutant::MoveInAnyOrder, "MoveInAnyOrder", {"L75"}),
        in_scenario("volume-room", Mutant::KeepRoomOnlyInMove, "KeepRoomOnlyInMove", {"L76"}),
        in_scenario("volume-room", Mutant::LeaveWithData, "LeaveWithData", {"L77"}),
        in_scenario("spreading", Mutant::NeverSpread, "NeverSpread", {"L72"}),
        in_scenario("spreading", Mutant::SpreadAtOnce, "SpreadAtOnce", {"S192"}),
        in_scenario("spreading", Mutant::SpreadWithoutGain, "SpreadWithoutGain", {"S193"}),
        in_scenario("spreading", Mutant::SpreadStopFirst, "SpreadStopFirst", {"S194"}),
        in_scenario("spreading", Mutant::SpreadOnlyIntoFree, "SpreadOnlyIntoFree", {"L72"}),
        in_scenario("spreading", Mutant::RepeatFailedMove, "RepeatFailedMove", {"S195"}),
        in_scenario("priorities", Mutant::NeverPreempt, "NeverPreempt", {"L67"}),
        in_scenario("priorities", Mutant::PreemptEquals, "PreemptEquals", {"S9"}),
        in_scenario("priorities", Mutant::InheritNoPriority, "InheritNoPriority", {"L67"}),
        in_scenario("priorities", Mutant::KeepSpareVictims, "KeepSpareVictims", {"S124"}),
        in_scenario("priorities", Mutant::StartBesideVictims, "StartBesideVictims", {"S1"}),
        in_scenario("priorities", Mutant::PreemptForDuplicate, "PreemptForDuplicate", {"S125"}),
        in_scenario("large-batch", Mutant::ForgetPackedResults, "ForgetPackedResults", {"S190"}),
        in_scenario("large-batch", Mutant::TasksFillTheLog, "TasksFillTheLog", {"L71"}),
        in_scenario("hooks", Mutant::AnyCompletionCounts, "AnyCompletionCounts", {"S99"}),
        in_scenario("hooks", Mutant::ProveUnverified, "ProveUnverified", {"S100"}),
        in_scenario("hooks", Mutant::StopOutdatedHooks, "StopOutdatedHooks", {"S140"}),
        in_scenario("hooks", Mutant::HoleWaitsForHook, "HoleWaitsForHook", {"L40"}),
        in_scenario("resumed-chains", Mutant::ResumeRepeatsSteps, "ResumeRepeatsSteps", {"S196"}),
        in_scenario("resumed-chains", Mutant::ResumeRepeatsIndexes, "ResumeRepeatsIndexes",
                    {"S196"}),
        in_scenario("resumed-chains", Mutant::ResumeSkipsOrder, "ResumeSkipsOrder", {"S197"}),
        in_scenario("schedule-keep", Mutant::TickBeforeSync, "TickBeforeSync", {"S89"}),
        in_scenario("schedule-stand-in", Mutant::StandInStartsRuns, "StandInStartsRuns", {"S85"}),
        in_scenario("schedule-clock-change", Mutant::AwardBeforeNote, "AwardBeforeNote", {"S86"}),
        in_scenario("schedule-clock-change", Mutant::RepeatTheHour, "RepeatTheHour", {"S88"}),
        in_scenario("maintenance", Mutant::DrainStopsFirst, "DrainStopsFirst", {"S75", "S9"}),
        in_scenario("maintenance", Mutant::ForgetCordon, "ForgetCordon", {"S76"}),
        in_scenario("release-rollback", Mutant::VerdictForAnyTemplate, "VerdictForAnyTemplate",
                    {"S78"}),
        in_scenario("release-rollback", Mutant::RollBackAsNew, "RollBackAsNew", {"S79"}),
        in_scenario("release-two-bad", Mutant::BeforeIsPrevious, "BeforeIsPrevious", {"S80"}),
        in_scenario("release-lost-node", Mutant::LostNodeStumbles, "LostNodeStumbles", {"S81"}),
        in_scenario("release-partition", Mutant::LoneNodeProves, "LoneNodeProves", {"S82"}),
        in_scenario("release-volume", Mutant::BeforeOnNewData, "BeforeOnNewData", {"S83"}),
        in_scenario("release-stop-first", Mutant::AlwaysStartFirst, "AlwaysStartFirst", {"S84"}),
        in_scenario("image-groups", Mutant::IgnoreGroupAwards, "IgnoreGroupAwards", {"M1"}),
        in_scenario("image-groups", Mutant::IgnoreTurns, "IgnoreTurns", {"M2"}),
        in_scenario("image-groups", Mutant::TurnAfterFailure, "TurnAfterFailure", {"M2"}),
        in_scenario("connected-volumes", Mutant::ScatterVolumes, "ScatterVolumes", {"M4"}),
        in_scenario("connected-volumes", Mutant::IgnoreBoundMembers, "IgnoreBoundMembers", {"M4"}),
        in_scenario("connected-volumes", Mutant::GatherTooEarly, "GatherTooEarly", {"M4"}),
        in_scenario("shares", Mutant::ShareStartsFirst, "ShareStartsFirst", {"D8"}),
        in_scenario("platforms", Mutant::AnyArchitecture, "AnyArchitecture", {"S47"}),
        in_scenario("release-lost-coordinator", Mutant::NoteDiesWithNode, "NoteDiesWithNode",
                    {"L33"}),
        in_scenario("project-releases", Mutant::WriteUntilRefused, "WriteUntilRefused", {"S130"}),
        in_scenario("project-releases", Mutant::StartOnRecordAlone, "StartOnRecordAlone", {"S131"}),
        in_scenario("project-releases", Mutant::AdvanceOnOwnVerdict, "AdvanceOnOwnVerdict",
                    {"S132"}),
        in_scenario("project-releases", Mutant::OutcomeByNumber, "OutcomeByNumber", {"S133"}),
        in_scenario("project-releases", Mutant::StartBesideRemoved, "StartBesideRemoved", {"S134"}),
        in_scenario("project-releases", Mutant::StartBesideFormer, "StartBesideFormer", {"S134"}),
        in_scenario("project-releases", Mutant::OnlyAcceptorJudges, "OnlyAcceptorJudges", {"L50"}),
        in_scenario("history", Mutant::KeepSecrets, "KeepSecrets", {"S93"}),
        in_scenario("history", Mutant::RollbackMigrates, "RollbackMigrates", {"S94"}),
        in_scenario("canary-promotion", Mutant::TrialEndsCanary, "TrialEndsCanary", {"S96"}),
        in_scenario("pods", Mutant::StartPodAtOnce, "StartPodAtOnce", {"S115"}),
        in_scenario("pods", Mutant::RepeatInit, "RepeatInit", {"S115"}),
        in_scenario("pods", Mutant::StopPodAtOnce, "StopPodAtOnce", {"S116"}),
        in_scenario("pods", Mutant::LeaveSidecars, "LeaveSidecars", {"S117"}),
        in_scenario("pods", Mutant::ForgetReadiness, "ForgetReadiness", {"S118"}),
        in_scenario("pods", Mutant::ProbeBeforeStartup, "ProbeBeforeStartup", {"S9", "L46"}),
        in_scenario("pods", Mutant::ReadinessRestarts, "ReadinessRestarts", {"S9", "S118"}),
        in_scenario("pods", Mutant::IgnoreSidecarReadiness, "IgnoreSidecarReadiness", {"S118"}),
        in_scenario("pods", Mutant::IgnoreOrderedStart, "IgnoreOrderedStart", {"S119"}),
        in_scenario("pods", Mutant::OrderReplacements, "OrderReplacements", {"L47"}),
        in_scenario("dependencies", Mutant::StartCompanionEarly, "StartCompanionEarly", {"S170"}),
        in_scenario("dependencies", Mutant::RepeatCompanion, "RepeatCompanion", {"S171"}),
        in_scenario("dependencies", Mutant::BootAtOnce, "BootAtOnce", {"S172"}),
        in_scenario("dependencies", Mutant::EndlessBootWait, "EndlessBootWait", {"L55"}),
        in_scenario("reloads", Mutant::KeepRejectedFiles, "KeepRejectedFiles", {"S103"}),
        in_scenario("reloads", Mutant::ForgetReload, "ForgetReload", {"S103"}),
        in_scenario("reloads", Mutant::RestartReloads, "RestartReloads", {"S105"}),
        in_scenario("secrets", Mutant::BidWithoutSecret, "BidWithoutSecret", {"S112"}),
        in_scenario("secrets", Mutant::SecretOfAnyProject, "SecretOfAnyProject", {"S113"}),
        in_scenario("secrets", Mutant::KeepReplacedSecret, "KeepReplacedSecret", {"S114"}),
        in_scenario("secrets", Mutant::MissSecret, "MissSecret", {"L45"}),
        in_scenario("alerts", Mutant::EveryRankTells, "EveryRankTells", {"S90"}),
        in_scenario("alerts", Mutant::DrainedNodeAlerts, "DrainedNodeAlerts", {"S91"}),
        in_scenario("alerts", Mutant::FailureCountsAsTold, "FailureCountsAsTold", {"L36", "S92"}),
        in_scenario("alerts", Mutant::MinorityMissesRuns, "MinorityMissesRuns", {"S106"}),
        in_scenario("alerts", Mutant::MinorityTimeCounts, "MinorityTimeCounts", {"S107"}),
        in_scenario("trust-thief", Mutant::OnceAMember, "OnceAMember", {"T1"}),
        in_scenario("trust-thief", Mutant::OldAdmissionCounts, "OldAdmissionCounts", {"T2"}),
        in_scenario("trust-thief", Mutant::UniteLists, "UniteLists", {"T2"}),
        in_scenario("trust-thief", Mutant::SkipAfter, "SkipAfter", {"T2"}),
        in_scenario("trust-absence", Mutant::RecordsOnlyFromMembers, "RecordsOnlyFromMembers",
                    {"T3"}),
        in_scenario("trust-tokens", Mutant::AnswerBeforeSync, "AnswerBeforeSync", {"T4"}),
        in_scenario("trust-tokens", Mutant::TokenOutlivesEpoch, "TokenOutlivesEpoch", {"T4"}),
        in_scenario("trust-thief", Mutant::OutMeansLeave, "OutMeansLeave", {"T5", "S9"}),
        in_scenario("trust-recovery", Mutant::OldLineCounts, "OldLineCounts", {"T5"}),
        in_scenario("trust-absence", Mutant::LeftOutIsDead, "LeftOutIsDead", {"T6"}),
        in_scenario("trust-tokens", Mutant::ScopeFollowsToken, "ScopeFollowsToken", {"T6"}),
        in_scenario("trust-tokens", Mutant::RemovedNodeKeepsToken, "RemovedNodeKeepsToken", {"T4"}),
        in_scenario("volume-takeovers", Mutant::UseIncompleteCopy, "UseIncompleteCopy",
                    {"D1", "S19"}),
        in_scenario("volume-takeovers", Mutant::SkipVerification, "SkipVerification", {"D1"}),
        in_scenario("volume-takeovers", Mutant::FollowRolledBack, "FollowRolledBack", {"D2"}),
        in_scenario("volume-takeovers", Mutant::DeleteDiverged, "DeleteDiverged", {"D2"}),
        in_scenario("volume-moves", Mutant::SkipLastRound, "SkipLastRound", {"D3"}),
        in_scenario("volume-takeovers", Mutant::ReopenAfterTransfer, "ReopenAfterTransfer", {"D3"}),
        in_scenario("volume-moves", Mutant::RunWhileSealed, "RunWhileSealed", {"D3"}),
        in_scenario("volume-takeovers", Mutant::TakeOverAgentDown, "TakeOverAgentDown", {"D4"}),
        in_scenario("volume-takeovers", Mutant::TakeOverInMinority, "TakeOverInMinority", {"D4"}),
        in_scenario("volume-takeovers", Mutant::IgnoreMaxLoss, "IgnoreMaxLoss", {"D4"}),
        in_scenario("volume-takeovers", Mutant::AgeByWallClock, "AgeByWallClock", {"D4"}),
        in_scenario("volume-takeovers", Mutant::CountDeafTime, "CountDeafTime", {"D4"}),
        in_scenario("volume-takeovers", Mutant::TakeOverInReboot, "TakeOverInReboot", {"D4"}),
        in_scenario("volume-dependents", Mutant::KeepLostHooks, "KeepLostHooks", {"D14"}),
        in_scenario("volume-dependents", Mutant::FailCutOffHooks, "FailCutOffHooks", {"D14"}),
        in_scenario("volume-dependents", Mutant::AwaitRunsAtShutdown, "AwaitRunsAtShutdown",
                    {"D15"}),
        in_scenario("volume-dependents", Mutant::StopDependencies, "StopDependencies", {"D15"}),
        in_scenario("volume-takeovers", Mutant::StartEmptyBesideCopy, "StartEmptyBesideCopy",
                    {"D5"}),
        in_scenario("volume-takeovers", Mutant::ForgetInstallation, "ForgetInstallation",
                    {"D5", "S19"}),
        in_scenario("volume-takeovers", Mutant::LateTransferWins, "LateTransferWins", {"D7"}),
        in_scenario("volume-takeovers", Mutant::StaySealed, "StaySealed", {"D9"}),
        in_scenario("volume-identity", Mutant::RecreateLostVolume, "RecreateLostVolume",
                    {"D5", "D10"}),
        in_scenario("volume-identity", Mutant::AcceptRaisesVersion, "AcceptRaisesVersion", {"D2"}),
        in_scenario("volume-identity", Mutant::IgnoreVolumeOwner, "IgnoreVolumeOwner",
                    {"D10", "D11"}),
        in_scenario("volume-identity", Mutant::KeepStaleReplica, "KeepStaleReplica", {"D13"}),
        in_scenario("volume-identity", Mutant::MinorityVolumeWins, "MinorityVolumeWins", {"D11"}),
        in_scenario("volume-identity", Mutant::AbandonAnonymous, "AbandonAnonymous", {"D11"}),
        in_scenario("volume-identity", Mutant::ServeUnconfirmed, "ServeUnconfirmed", {"D10"}),
        in_scenario("safe-defaults", Mutant::KillRecovering, "KillRecovering", {"S9"}),
        in_scenario("safe-defaults", Mutant::RepeatCommand, "RepeatCommand", {"S230"}),
        in_scenario("safe-defaults", Mutant::MinorityStartsRuns, "MinorityStartsRuns", {"S231"}),
        in_scenario("safe-defaults", Mutant::RollBackOnNewData, "RollBackOnNewData",
                    {"S232", "L80"}),
        in_scenario("callers", Mutant::ReplaceUnregistered, "ReplaceUnregistered", {"C1", "C2"}),
        in_scenario("callers", Mutant::SkipLinger, "SkipLinger", {"C2"}),
        in_scenario("callers", Mutant::ForgetLinger, "ForgetLinger", {"C2"}),
        in_scenario("callers", Mutant::ListDraining, "ListDraining", {"C2"}),
        in_scenario("nat", Mutant::TrustOneWayMembers, "TrustOneWayMembers", {"N1", "N2"}),
        in_scenario("stalls", Mutant::ReportHandshakeLate, "ReportHandshakeLate", {"P1"}),
        in_scenario("stalls", Mutant::GraceWithoutHandshake, "GraceWithoutHandshake", {"P2"}),
        in_scenario("stalls", Mutant::RestartStallClock, "RestartStallClock", {"P3"}),
        in_scenario("stalls", Mutant::HonourOverdueDeadlines, "HonourOverdueDeadlines", {"P4"}),
        in_scenario("addresses", Mutant::AnnounceOnce, "AnnounceOnce", {"A1"}),
        in_scenario("addresses", Mutant::EndlessLifetime, "EndlessLifetime", {"A2"}),
        in_scenario("addresses", Mutant::TakeByMembership, "TakeByMembership", {"A3"}),
        in_scenario("addresses", Mutant::KeepDeadHolder, "KeepDeadHolder", {"A4"}),
        in_scenario("addresses", Mutant::ReleaseFirst, "ReleaseFirst", {"A5"}),
        in_scenario("address-providers", Mutant::SetInMinority, "SetInMinority", {"A6"}),
        in_scenario("address-providers", Mutant::GetOnlyOnChange, "GetOnlyOnChange", {"A6"}),
        {Mutant::OwnSubnetFirst, "OwnSubnetFirst", {"L13"}},
        {Mutant::ForgetSubnetRank, "ForgetSubnetRank", {"S44"}},
        {Mutant::KeepDisputedSubnet, "KeepDisputedSubnet", {"L13"}, 5},
        {Mutant::DeadKeepSubnets, "DeadKeepSubnets", {"S45", "L13"}, 5},
        {Mutant::RenumberServices, "RenumberServices", {"S160"}, 5},
        {Mutant::OnlyHashNames, "OnlyHashNames", {"S161"}, 5},
        {Mutant::ShareSlotAddress, "ShareSlotAddress", {"S162"}, 5},
        {Mutant::ForgetSlotAddress, "ForgetSlotAddress", {"S162"}, 5},
    };
    return kAll;
}

// What the seed ended with: "" for nothing wrong, an invariant's name, or "check" for an abort.
std::string outcome(const Case& one, std::uint64_t seed) {
    using Name = std::array<char, 64>;
    const auto name = apart([&] {
        if (std::freopen("/dev/null", "w", stderr) == nullptr) _exit(3);
        active_mutant = one.mutant;
        const RunOptions options{.nodes = one.nodes, .seed = seed, .everyday = one.everyday};
        const auto violation =
            one.scenario != nullptr ? one.scenario->run({.seed = seed}) : run(options).violation;
        Name out{};
        if (!violation) return out;
        violation->invariant.copy(out.data(), out.size() - 1);
        if (!one.expects(violation->invariant)) {
            std::printf("%s: %s\n", out.data(), violation->what.c_str());
        }
        return out;
    });
    return name ? name->data() : "check";
}

bool is_caught(const Case& one) {
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        const std::string name = outcome(one, seed);
        if (name.empty()) continue;
        // A scenario that fails by itself proves nothing. is_clean() checks the general run.
        if (one.scenario != nullptr && !outcome({.scenario = one.scenario}, seed).empty()) {
            std::printf("%-24s FAILS WITHOUT A BUG: ./dev sim --scenario %s --seed %llu\n",
                        one.name, one.scenario->name, static_cast<unsigned long long>(seed));
            return false;
        }
        const bool by_right = one.expects(name);
        std::printf("%-24s %s by %s in seed %llu\n", one.name,
                    by_right ? "caught" : "CAUGHT BY ANOTHER,", name.c_str(),
                    static_cast<unsigned long long>(seed));
        return by_right;
    }
    std::printf("%-24s SURVIVED %llu seeds\n", one.name, static_cast<unsigned long long>(kSeeds));
    return false;
}

// Several processes may have a share each of what there is to try.
struct Share {
    std::uint64_t first = 1;
    std::uint64_t of = 1;
};

std::optional<Share> parse_share(std::string_view text) {
    const auto slash = text.find('/');
    if (slash == std::string_view::npos) return std::nullopt;
    const auto number = [](std::string_view digits) {
        std::uint64_t value = 0;
        const auto [end, error] =
            std::from_chars(digits.data(), digits.data() + digits.size(), value);
        return error == std::errc{} && end == digits.data() + digits.size() ? value : 0;
    };
    const Share share{number(text.substr(0, slash)), number(text.substr(slash + 1))};
    if (share.first == 0 || share.first > share.of) return std::nullopt;
    return share;
}

bool is_clean(const Share& share) {
    for (std::uint64_t seed = share.first; seed <= kSeeds; seed += share.of) {
        std::string name = outcome({}, seed);
        if (name.empty() && seed <= kEverydaySeeds) name = outcome({.everyday = true}, seed);
        if (name.empty()) continue;
        std::printf("%-24s %s violated in seed %llu\n", "(no bug)", name.c_str(),
                    static_cast<unsigned long long>(seed));
        return false;
    }
    const auto passed = (kSeeds - share.first) / share.of + 1;
    std::printf("%-24s passes %llu seeds\n", "(no bug)", static_cast<unsigned long long>(passed));
    return true;
}

}  // namespace

int main(int argc, char** argv) {
    std::string only = argc > 1 ? argv[1] : "";
    Share share;
    if (only == "--share") {
        const auto wanted = parse_share(argc > 2 ? argv[2] : "");
        if (!wanted) {
            std::fprintf(stderr, "--share takes K/N, such as 2/3: the second of three\n");
            return 2;
        }
        share = *wanted;
        only.clear();
    }
    std::size_t caught = 0;
    std::size_t tried = 0;
    bool fine = !only.empty() || is_clean(share);
    for (std::size_t i = 0; i < cases().size(); ++i) {
        const Case& one = cases()[i];
        if (only.empty() ? i % share.of + 1 != share.first : only != one.name) continue;
        ++tried;
        if (is_caught(one)) {
            ++caught;
        } else {
            fine = false;
        }
    }
    if (tried == 0) {
        std::fprintf(stderr, "no seeded bug is called '%s'\n", only.c_str());
        return 2;
    }
    std::printf("mutants: %zu of %zu caught\n", caught, tried);
    return fine ? 0 : 1;
}
