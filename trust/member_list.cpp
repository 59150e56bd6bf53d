#include "trust/member_list.h"

#include "node/base/mutant.h"
#include "trust/codec.h"

#include <algorithm>
#include <iterator>
#include <variant>

namespace shoal::trust {
namespace {

template <class T>
bool is_among(const std::vector<T>& items, const T& item) {
    return std::find(items.begin(), items.end(), item) != items.end();
}

bool is_well_formed(const Record& record, const NodeId& author) {
    if (record.after.size() > kHeadsMax) return false;
    if (const auto* epoch = std::get_if<Epoch>(&record.change)) {
        return is_among(epoch->members, author) && !is_among(epoch->revoked, author);
    }
    return !record.after.empty() && !std::get<Admission>(record.change).node.is_zero();
}

}  // namespace

Acceptance MemberList::accept(const Signed& record, WallTime now, const Signer& signer) {
    const auto decoded = decode_record(record.body.view());
    if (!decoded) return Acceptance::Invalid;
    const Digest hash = signer.digest(record.body.view());
    if (hashes_.contains(hash)) return Acceptance::Known;
    const NodeId author = signer.id_of(decoded->by);
    if (!is_well_formed(*decoded, author)) return Acceptance::Invalid;
    if (!may_accept(*decoded, author) || !has_room(*decoded, record.size())) {
        return Acceptance::Rejected;
    }
    // The signature comes last, because it is the expensive check.
    if (!verify(Purpose::Record, record, decoded->by, signer)) return Acceptance::Invalid;
    if (!exists()) line_ = decoded->line;
    if (std::holds_alternative<Epoch>(decoded->change)) {
        add_epoch(hash, *decoded, now);
    } else {
        add_admission(*decoded, now);
    }
    hashes_.emplace(hash, records_.size());
    records_.push_back({record, now});
    bytes_ += record.size();
    return Acceptance::Accepted;
}

// Rule 1.
bool MemberList::may_accept(const Record& record, const NodeId& author) const {
    if (!exists()) return record.after.empty();
    if (record.line != line_ && !SHOAL_MUTANT(OldLineCounts)) return false;
    const bool has_parents = std::all_of(record.after.begin(), record.after.end(),
                                         [&](const Digest& one) { return epochs_.contains(one); });
    if (!has_parents && !SHOAL_MUTANT(SkipAfter)) return false;
    return SHOAL_MUTANT(OnceAMember) ? histories_.contains(author) : is_member(author);
}

bool MemberList::has_room(const Record& record, std::size_t bytes) const {
    if (std::holds_alternative<Admission>(record.change)) {
        return bytes_ + bytes <= kAdmissionBytesMax;
    }
    const bool replaces_head = std::any_of(heads_.begin(), heads_.end(), [&](const Digest& head) {
        return is_among(record.after, head);
    });
    return bytes_ + bytes <= kListBytesMax && (replaces_head || heads_.size() < kHeadsMax);
}

// Rule 2.
bool MemberList::qualifies(const NodeId& node) const {
    if (revoked_.contains(node)) return false;
    if (SHOAL_MUTANT(OldAdmissionCounts) && histories_.at(node).admission) return true;
    const auto lists = [&](const Digest& head) { return listed_.at(head).contains(node); };
    if (SHOAL_MUTANT(UniteLists)) return std::any_of(heads_.begin(), heads_.end(), lists);
    return std::all_of(heads_.begin(), heads_.end(), lists);
}

void MemberList::add_epoch(const Digest& hash, const Record& record, WallTime now) {
    const auto& epoch = std::get<Epoch>(record.change);
    epochs_.emplace(hash, EpochLinks{record.after, epoch.recovers || !epoch.revoked.empty()});
    for (const Digest& parent : record.after) {
        std::erase(heads_, parent);
        listed_.erase(parent);
    }
    heads_.insert(std::lower_bound(heads_.begin(), heads_.end(), hash), hash);
    listed_[hash].insert(epoch.members.begin(), epoch.members.end());
    revoked_.insert(epoch.revoked.begin(), epoch.revoked.end());
    for (const NodeId& node : epoch.members) {
        histories_.try_emplace(node, NodeHistory{.first_seen = now});
    }
    members_.clear();
    for (const auto& [node, history] : histories_) {
        if (qualifies(node)) members_.insert(members_.end(), node);
    }
}

void MemberList::add_admission(const Record& record, WallTime now) {
    const auto& admission = std::get<Admission>(record.change);
    for (const Digest& epoch : record.after) {
        if (is_among(heads_, epoch) || SHOAL_MUTANT(SkipAfter)) {
            listed_[epoch].insert(admission.node);
        }
    }
    NodeHistory& history =
        histories_.try_emplace(admission.node, NodeHistory{.first_seen = now}).first->second;
    history.admission = records_.size();
    history.token = admission.token;
    admitted_[admission.token].insert(admission.node);
    if (qualifies(admission.node)) members_.insert(admission.node);
}

Exclusion MemberList::exclusion_of(const NodeId& node) const {
    if (!exists() || is_member(node)) return Exclusion::None;
    return revoked_.contains(node) ? Exclusion::Revoked : Exclusion::LeftOut;
}

const MemberList::NodeHistory* MemberList::history_of(const NodeId& node) const {
    const auto found = histories_.find(node);
    return found == histories_.end() ? nullptr : &found->second;
}

const std::set<NodeId>& MemberList::admitted_with(TokenId token) const {
    static const std::set<NodeId> kNobody{};
    const auto found = admitted_.find(token);
    return found == admitted_.end() ? kNobody : found->second;
}

std::set<Digest> MemberList::ancestry_of(std::vector<Digest> open) const {
    std::set<Digest> reached;
    while (!open.empty()) {
        const auto epoch = epochs_.find(open.back());
        open.pop_back();
        if (epoch == epochs_.end() || !reached.insert(epoch->first).second) continue;
        open.insert(open.end(), epoch->second.after.begin(), epoch->second.after.end());
    }
    return reached;
}

bool MemberList::covers_revocations(const std::vector<Digest>& epochs) const {
    if (epochs == heads_) return true;
    const auto is_accepted = [&](const Digest& one) { return epochs_.contains(one); };
    return std::all_of(epochs.begin(), epochs.end(), is_accepted) &&
           !first_revocation_after(epochs);
}

std::optional<WallTime> MemberList::first_revocation_after(
    const std::vector<Digest>& epochs) const {
    const auto reached = ancestry_of(epochs);
    std::optional<WallTime> first;
    for (const auto& [hash, links] : epochs_) {
        if (!links.ends_tokens || reached.contains(hash)) continue;
        const WallTime received = records_[hashes_.at(hash)].received;
        first = std::min(first.value_or(received), received);
    }
    return first;
}

Digest MemberList::fingerprint(const Signer& signer) const {
    if (!exists()) return {};
    Bytes bytes(1, static_cast<std::uint8_t>(heads_.size()));
    for (const Digest& head : heads_) {
        std::copy(head.bytes.begin(), head.bytes.end(), std::back_inserter(bytes));
    }
    for (const NodeId& node : members_) {
        const auto id = to_bytes(node);
        std::copy(id.begin(), id.end(), std::back_inserter(bytes));
    }
    return signer.digest(bytes);
}

}  // namespace shoal::trust
