// An image group consists of the services of one project that use the same image repository, such
// as etcd1, etcd2 and etcd3. They are often one clustered application, so they avoid each other.
#pragma once

#include "placement/model/view.h"

#include <compare>

namespace shoal::placement {

// Returns the key of the job's group. It is empty for a job that is no replicated service.
[[nodiscard]] std::string image_group_key(const job::Spec& spec);

// The jobs of its group, including itself. The set is empty if it has no group.
[[nodiscard]] const std::set<std::string>& image_group_of(const View& view, const std::string& job);

// Members whose names differ only in numbers have one role. It is empty without a number.
[[nodiscard]] std::string role_in_group(const std::string& job);

// Whether the job has data of its own, and so is not updated together with another such member.
[[nodiscard]] bool takes_turns(const job::Spec& spec);

// The other members that the job takes turns with, ordered by name.
[[nodiscard]] std::vector<const job::Spec*> turn_partners(const View& view, const job::Spec& spec);

// How many replicas of a group a node has. A lower value marks a better place for another one.
struct Crowding {
    int of_role = 0;
    int of_group = 0;
    friend auto operator<=>(const Crowding&, const Crowding&) = default;
};

class GroupCounts {
public:
    explicit GroupCounts(const View& view) : view_(view) {}

    // Counts the live replicas of all members of the job's group, once for each group.
    void add_group_of(const std::string& job);
    void add(const NodeId& node, const std::string& job, int replicas = 1);

    // Counts only the other members, not the job's own replicas.
    [[nodiscard]] Crowding crowding(const NodeId& node, const std::string& job) const;

private:
    using Counts = std::map<std::pair<NodeId, std::string>, int>;

    const View& view_;
    std::set<std::string> counted_;
    Counts jobs_;
    Counts roles_;
    Counts groups_;
};

}  // namespace shoal::placement
