#include "placement/notes/note.h"

#include "node/base/mutant.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

const Note& empty_note() {
    static const Note kEmpty{};
    return kEmpty;
}

// Orders verdicts by their template, the newest first. Of two verdicts on one template, that of the
// side that saw more members comes first, because a node without traffic can prove anything. At a
// tie the proven one does, because a network partition makes good versions fail.
bool verdict_precedes(const ReleaseVerdict& a, const ReleaseVerdict& b) {
    const bool same_template = a.generation == b.generation && a.hash == b.hash;
    if (SHOAL_MUTANT(LoneNodeProves) && same_template && a.proven != b.proven) return a.proven;
    return fields(a) > fields(b);
}

std::vector<ReleaseVerdict> join_verdicts(std::vector<ReleaseVerdict> all,
                                          const std::vector<ReleaseVerdict>& more) {
    all.insert(all.end(), more.begin(), more.end());
    for (ReleaseVerdict& verdict : all) {
        if (verdict.why.size() > kVerdictReasonMax) verdict.why.resize(kVerdictReasonMax);
        if (!job::is_name(verdict.hook)) verdict.hook.clear();
    }
    std::sort(all.begin(), all.end(), verdict_precedes);
    const auto same_template = [](const ReleaseVerdict& a, const ReleaseVerdict& b) {
        return a.generation == b.generation && a.hash == b.hash;
    };
    all.erase(std::unique(all.begin(), all.end(), same_template), all.end());
    if (all.size() > kVerdictsKept) all.resize(kVerdictsKept);
    return all;
}

}  // namespace

Note join(const Note& a, const Note& b) {
    Note out;
    out.alerts = join_alerts(a.alerts, b.alerts);
    out.webhook = std::max(a.webhook, b.webhook);
    out.verdicts = join_verdicts(a.verdicts, b.verdicts);
    return out;
}

bool Notes::see(const NoteSeen& seen) {
    Copies& copies = jobs_[seen.job];
    if (seen.note) {
        copies.by_node[seen.node] = join(*seen.note, {});
    } else {
        copies.by_node.erase(seen.node);
    }
    Note all;
    for (const auto& [node, note] : copies.by_node) {
        all = join(all, note);
    }
    const bool changed = all != copies.joined;
    copies.joined = std::move(all);
    if (copies.by_node.empty()) jobs_.erase(seen.job);
    return changed;
}

const Note& Notes::joined(const std::string& job) const {
    const auto found = jobs_.find(job);
    return found == jobs_.end() ? empty_note() : found->second.joined;
}

const Note& Notes::copy(const std::string& job, const NodeId& node) const {
    const auto found = jobs_.find(job);
    if (found == jobs_.end()) return empty_note();
    const auto note = found->second.by_node.find(node);
    return note == found->second.by_node.end() ? empty_note() : note->second;
}

}  // namespace shoal::placement
