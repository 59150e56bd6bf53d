// Finds the parts of the zone that a change of a registration, a job or a node makes stale, and
// computes them.
//
// Registered services whose names have the same last label share a part, because one's name can be
// that of another's instance or tag. What replicas register for their job goes into the job's part.
#pragma once

#include "node/base/index.h"
#include "node/catalog/revocations.h"
#include "node/catalog/zone.h"
#include "node/platform/view/cluster_view.h"

#include <map>
#include <set>
#include <string>

namespace shoal::host {

class RegisteredNames {
public:
    struct Stale {
        std::set<std::string> parts{};  // by their keys in the ZoneIndex
        catalog::ServiceFacts facts{};  // all that these parts are made of
    };

    struct Computed {
        std::map<std::string, catalog::Zone> zones{};  // by part
        catalog::SelfRegistered by_job{};
    };

    void registrations_changed(const ClusterView& cluster, const std::set<std::string>& ids);
    // A job hides what is registered under its names.
    void job_changed(const placement::View& view, const std::string& job);
    // A registration may have the name of a node as its address.
    void node_name_changed(const std::string& name);

    [[nodiscard]] Stale take_stale();

    // Any thread may call it.
    [[nodiscard]] static Computed compute(catalog::ZoneOptions options,
                                          const std::map<NodeId, std::string>& unreached,
                                          const placement::View& view,
                                          const catalog::ServiceFacts& facts);

private:
    struct Entry {
        catalog::ServiceFacts facts{};
        std::set<std::string> parts{};
        std::set<std::string> hosts{};
    };

    [[nodiscard]] static Entry entry_of(catalog::ServiceFacts facts);

    std::map<std::string, Entry> entries_;  // by ID
    Index<std::string, std::string> by_part_;
    Index<std::string, std::string> by_host_;
    std::map<std::string, std::string> plain_names_;  // of the jobs that exist
    std::set<std::string> stale_;
};

}  // namespace shoal::host
