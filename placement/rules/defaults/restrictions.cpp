#include "placement/rules/defaults/restrictions.h"

#include "node/base/level.h"

namespace shoal::placement {

bool allows_plain_text(const View& view, const NodeId& other) {
    const auto own = view.facts.find(view.self);
    const auto theirs = view.facts.find(other);
    if (own == view.facts.end() || theirs == view.facts.end()) return false;
    const Restriction here = own->second.tunnel_only;
    if (theirs->second.level < kLevel) return here != Restriction::On;
    return here == Restriction::Off && theirs->second.tunnel_only == Restriction::Off;
}

bool needs_tunnel(const View& view, const NodeId& other) {
    const auto facts = view.facts.find(other);
    return other != view.self && facts != view.facts.end() && facts->second.routes &&
           !allows_plain_text(view, other);
}

bool keeps_metadata_access(const job::Spec& spec, const NodeFacts& node) {
    return !spec.safe_defaults && node.routes && node.block_metadata == Restriction::Default;
}

}  // namespace shoal::placement
