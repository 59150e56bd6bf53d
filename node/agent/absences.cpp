#include "node/agent/absences.h"

#include "node/base/wire.h"

#include <algorithm>

namespace shoal::agent {
namespace {

constexpr const char* kAbsencesRow = "agent/absences";
constexpr Duration kAbsencesUpdatedEvery = std::chrono::seconds{2};
constexpr Duration kContactSavedEvery = std::chrono::hours{1};
constexpr Duration kWallStep = std::chrono::minutes{1};
constexpr std::uint64_t kDowntimeMaxMs = std::uint64_t{100} * 365 * 86'400'000;

// Whether the member has given no sign of life since the absence began.
bool is_unbroken(const Absence& absence, const membership::Member& member) {
    return absence.incarnation == member.claim.incarnation &&
           (member.heard == Instant{} || member.heard <= absence.since);
}

// Whether the times have changed, or the wall clock was set since they were saved.
bool needs_saving(const AbsenceRecord& saved, const AbsenceRecord& next) {
    if (next.contact != saved.contact || next.members != saved.members) return true;
    const Duration drift =
        time_until(next.wall, saved.wall, kDowntimeMaxMs) - (next.written - saved.written);
    return (next.contact || !next.members.empty()) && std::chrono::abs(drift) > kWallStep;
}

}  // namespace

Absences::Absences(const Snapshot& rows) {
    for (const Row& row : rows) {
        if (row.table != Table::Meta || row.key != kAbsencesRow || !row.value) continue;
        if (auto record = wire::decode<AbsenceRecord>(row.value->view()))
            record_ = std::move(*record);
    }
}

void Absences::start(Instant now, WallTime wall) {
    const Duration shift = now - time_until(wall, record_.wall, kDowntimeMaxMs) - record_.written;
    record_.written += shift;
    if (record_.contact) *record_.contact += shift;
    for (auto& [node, absence] : record_.members) {
        absence.since += shift;
    }
}

std::optional<Row> Absences::update(Instant now, WallTime wall, membership::RosterView members,
                                    store::StoreView store) {
    if (now < next_update_) return std::nullopt;
    next_update_ = now + kAbsencesUpdatedEvery;
    AbsenceRecord next{wall, now, record_.contact};
    const bool is_contact_old = !next.contact || time_without_contact(now) >= kContactSavedEvery;
    for (const membership::Member& member : members.members()) {
        const NodeId& node = member.claim.about;
        if (member.standing == Standing::Left && store.log(node) == nullptr) continue;
        const auto known = record_.members.find(node);
        if (!present(member.standing)) {
            next.members[node] = {member.standing, member.claim.incarnation, since(member)};
        } else if (known != record_.members.end() && is_unbroken(known->second, member)) {
            // After a start, a member without a verdict counts as alive until it has been probed.
            next.members.insert(*known);
        } else if (member.heard != Instant{} && is_contact_old) {
            next.contact = now;
        }
    }
    if (!needs_saving(record_, next)) return std::nullopt;
    record_ = std::move(next);
    return Row{Table::Meta, kAbsencesRow, Blob{wire::encode(record_)}};
}

Instant Absences::since(const membership::Member& member) const {
    const auto known = record_.members.find(member.claim.about);
    const bool continues = known != record_.members.end() &&
                           known->second.standing == member.standing &&
                           is_unbroken(known->second, member);
    return continues ? known->second.since : member.since;
}

}  // namespace shoal::agent
