// Keeps the service table of a node up to date. It derives again only what the changed jobs
// contribute, and replaces that in the table. Pure.
#pragma once

#include "node/base/index.h"
#include "node/runtime/job_services.h"
#include "node/runtime/runs.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::host {

class ServiceIndex {
public:
    // The projects and networks of each deleted job that still has claims. Its containers keep
    // their access while they stop, although the view no longer says where they belong.
    using DeletedJobs = std::map<std::string, std::set<std::string>>;

    explicit ServiceIndex(DeletedJobs deleted = {}) : deleted_(std::move(deleted)) {}

    // Returns whether the table has changed. Every call passes the same view and the same ledger,
    // which tell what changed in them. `jobs` names those whose containers have other addresses
    // or exemptions. Only a change of the nodes makes it look at all jobs.
    bool update(const ServiceSources& from, std::set<std::string> jobs = {});

    [[nodiscard]] const ServiceTable& table() const { return table_; }

    [[nodiscard]] const DeletedJobs& deleted_jobs() const { return deleted_; }

    // The caller keeps this part of the table up to date.
    [[nodiscard]] agent::PublishedAddresses& published() { return table_.published; }

    // True if that container of this node gets new connections, and others could take them over.
    [[nodiscard]] bool has_successors(const placement::ContainerId& id) const;

private:
    // What the table depends on besides jobs, claims and promises.
    struct Nodes {
        std::string self{};
        std::map<NodeId, std::string> addresses{};
        agent::SubnetClaims subnets{};
        std::map<NodeId, Standing> standings{};
        std::set<NodeId> plain_text{};
        std::set<NodeId> needing_tunnel{};
        placement::Restriction block_metadata{};
        friend bool operator==(const Nodes&, const Nodes&) = default;
    };

    // Which job each item in the lists of a NamedProject comes from.
    struct ProjectRuns {
        Runs<std::string> containers{}, services{}, slots{}, addresses{}, parts{}, fallback_ports{};
    };

    // The same for the IsolationTable.
    struct IsolationRuns {
        Runs<std::string> ports{}, unlisted{}, allowed{}, allowed_addresses{}, metadata_readers{};
    };

    // The jobs by each member of their JobRoles.
    struct JobsBy {
        Index<std::string, std::string> hosted{}, serves{}, links{}, wholes{};
        Index<job::PlainPort, std::string> ports{};
    };

    // The state of one call of update().
    struct Pass {
        const ServiceSources& from;
        ServedReplicas replicas;
        std::set<std::string> jobs{};      // still to be derived
        std::set<job::PlainPort> ports{};  // likewise
        bool changed = false;
    };

    void add_changed_jobs(Pass& pass);
    void update_nodes(Pass& pass);
    void update_job(const std::string& job, Pass& pass);
    void move_job(const std::string& job, const JobRoles& before, const JobRoles& after,
                  Pass& pass);
    void add_jobs_of(const std::string& project, Pass& pass) const;
    void open_or_close(const std::string& project, Pass& pass);
    bool replace_part(const std::string& project, const std::string& job, NamedProject part);
    bool replace_isolation(const std::string& job, IsolationTable part);
    void update_ports(Pass& pass);

    ServiceTable table_;
    Nodes nodes_;
    std::uint64_t view_read_ = 0;
    std::uint64_t ledger_read_ = 0;
    std::map<std::string, JobRoles> roles_;  // of all jobs in the view or in the ledger
    DeletedJobs deleted_;
    JobsBy by_;
    std::map<std::string, ProjectRuns> projects_;  // of those in the table
    Runs<std::string> internal_;
    Runs<std::string> chosen_;
    IsolationRuns isolation_;
    Runs<job::PlainPort> shared_;
    // These ports changed in the last update. Their holder may be another job since, and the order
    // of the jobs at a port depends on that.
    std::set<job::PlainPort> unsettled_;
};

}  // namespace shoal::host
