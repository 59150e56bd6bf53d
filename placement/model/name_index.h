// Finds the jobs that have a name or a host port, without a walk over all jobs.
#pragma once

#include "node/job/served_names.h"
#include "placement/model/claim.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::placement {

class NameIndex {
public:
    // `change` is 1 to add a version of a job or a claim, and -1 to remove it again.
    void count(const std::string& name, const job::Spec& spec, int change);
    void count(const std::string& name, const Claim& claim, int change);

    // The jobs that have a route for exactly this host.
    [[nodiscard]] std::set<std::string> at_host(const std::string& host) const;

    // The jobs that answer some of the requests for this name.
    [[nodiscard]] std::set<std::string> overlapping(const job::ServedName& served) const;

    // The jobs that name, offer or were given one of these port numbers, with any protocol.
    [[nodiscard]] std::set<std::string> at_ports(const job::PortSpan& span) const;

private:
    struct Ports {
        std::uint32_t size_max = 1;  // a power of two, which bounds the search for overlaps
        std::uint32_t first = 0;
        std::uint32_t last = 0;
        std::string job{};
        friend auto operator<=>(const Ports&, const Ports&) = default;
    };

    void count(const std::string& name, const job::PortSpan& span, int change);
    void add_jobs_at(const std::string& key, std::set<std::string>& out) const;

    std::map<std::pair<std::string, std::string>, int> names_{};  // by key and job
    std::map<Ports, int> ports_{};
};

}  // namespace shoal::placement
