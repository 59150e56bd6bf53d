#include "membership/roster_view.h"

#include "membership/membership.h"

namespace shoal::membership {

NodeId RosterView::self() const {
    return membership_->self();
}

std::vector<Member> RosterView::members() const {
    return membership_->members();
}

std::optional<Member> RosterView::find(NodeId node) const {
    return membership_->find(node);
}

const Endpoint* RosterView::endpoint_of(const NodeId& node) const {
    return membership_->endpoint_of(node);
}

}  // namespace shoal::membership
