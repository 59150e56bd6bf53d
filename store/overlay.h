// To whom, and when, a node sends the changes of the store.
//
// In a small cluster, the author of a change sends it to every member. In a large one, the change
// travels down a tree. The members form a ring in the order of their IDs, and a node's children are
// its next three members, and those a half, a quarter, an eighth and so on around the ring. Each
// child passes the change on to the members between itself and the next child. So every member gets
// one copy within log N hops, and a node has the same few children for every author.
//
// A node that has failed unnoticed cuts off its part of the tree. Nodes therefore announce what
// they have received to some of their children, which ask for whatever they lack.
#pragma once

#include "store/types.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <vector>

namespace shoal::store {

class Overlay {
public:
    // There is a tree if more than `tree_above` members are present.
    Overlay(NodeId self, std::size_t tree_above) : self_(self), tree_above_(tree_above) {}

    void set_present(const NodeId& peer, bool is_present);

    [[nodiscard]] bool is_tree() const;

    // The other members that are present, sorted.
    [[nodiscard]] const std::vector<NodeId>& present() const { return present_; }

    // In the order of the ring, beginning after this node.
    [[nodiscard]] const std::vector<NodeId>& children() const;

    // Sends a change that this node has made.
    void broadcast(const News& news, Effects& out) const;
    void send_to_all(const News& news, Effects& out) const;

    // Passes a change on to this node's part of the tree.
    void forward(Relay relay, Effects& out) const;

    // Notes a message that has changed the store, to announce the change later.
    void note(Instant now, const Message& message);
    void announce(Instant now, Effects& out);

    // Every member receives, verifies and stores each head, however few records it has. So a node
    // holds back the facts that can wait, for longer in a larger cluster, and signs them together.
    void hold_facts(Instant now);

    void release_facts() { held_until_ = kNever; }

    // It ends a hold that has expired.
    [[nodiscard]] bool may_publish(Instant now);

    [[nodiscard]] Instant wakeup() const {
        return std::min({announce_at_, repaired_at_, held_until_});
    }

private:
    struct Pending {
        std::map<NodeId, LogPosition> logs{};
        std::map<std::string, VersionId> keys{};

        void add(const Delta& delta);
        void add(const Entry& entry);

        [[nodiscard]] Announcement announcement() const;

        [[nodiscard]] std::size_t size() const { return logs.size() + keys.size(); }
    };

    [[nodiscard]] bool is_present(const NodeId& peer) const;
    // Whether `a` comes before `b` on the way around the ring, which ends at this node.
    [[nodiscard]] bool precedes(const NodeId& a, const NodeId& b) const;
    void send_down(const Relay& relay, Effects& out) const;

    NodeId self_;
    std::size_t tree_above_;
    std::vector<NodeId> present_;
    mutable std::vector<NodeId> children_;  // a cache; empty after a change
    // A change is announced in the interval after that of its arrival, when the tree has delivered
    // it.
    Pending arriving_;
    Pending due_;
    Instant announce_at_ = kNever;
    // Changes that have not come down the tree. All children may lack them.
    Pending repaired_;
    Instant repaired_at_ = kNever;
    Instant held_until_ = kNever;
};

}  // namespace shoal::store
