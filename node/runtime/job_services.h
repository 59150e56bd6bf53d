// What one job contributes to the service table. Pure.
#pragma once

#include "node/runtime/served_replicas.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::host {

// Where a job appears in the table, and how it bears on other jobs. `hosted` and `serves` hold
// names of a NamedProject, which may be a network.
struct JobRoles {
    std::set<std::string> hosted{};     // Its containers on this node are in these.
    std::set<std::string> serves{};     // It is a service in these.
    std::set<std::string> links{};      // Its containers on this node have links to these jobs.
    std::set<std::string> wholes{};     // It names the default networks of these projects.
    std::set<job::PlainPort> ports{};   // It shares these ports.
    std::vector<job::PortSpan> held{};  // Its containers on this node have these host ports.
};

// The arguments must outlive it.
class JobServices {
public:
    JobServices(const ServiceSources& from, const ServedReplicas& replicas, const std::string& job);

    [[nodiscard]] JobRoles roles() const;

    // Returns the job's part of a project. `members` are the jobs that are services there.
    [[nodiscard]] NamedProject part_of(const std::string& project,
                                       const std::set<std::string>& members) const;

    // Return its part of the lists of ServiceTable that have these names.
    [[nodiscard]] std::vector<placement::ContainerId> internal() const;
    [[nodiscard]] std::vector<ChosenPort> chosen() const;
    [[nodiscard]] IsolationTable isolation() const;

private:
    [[nodiscard]] std::vector<FallbackPort> fallback_ports() const;
    [[nodiscard]] const job::Naming& naming_of(const placement::Promise& promise) const;
    [[nodiscard]] std::set<std::string> projects_of(const placement::Promise& promise) const;

    const ServiceSources& from_;
    const ServedReplicas& replicas_;
    const std::string& job_;
    std::string project_;
    const job::Spec* spec_;  // null: the job is deleted or unknown
    std::vector<const placement::Promise*> promises_;
};

}  // namespace shoal::host
