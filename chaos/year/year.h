// Months in the life of three nodes. Each hour is simulated until its work is done, and the rest of
// it is skipped.
#pragma once

#include "chaos/cluster.h"

namespace shoal::chaos {

// The figures are those of the first node. It never restarts, so it keeps whatever it leaks.
struct Footprint {
    std::size_t live_keys = 0;
    std::size_t deleted_keys = 0;
    std::size_t state_bytes = 0;   // the rows on its disk
    std::size_t memory_bytes = 0;  // what its agent has allocated
};

struct YearCounts {
    std::size_t releases = 0;
    std::size_t runs = 0;
    std::size_t reboots = 0;
    std::size_t replaced_nodes = 0;
};

class Year final : public Observer {
public:
    Year(std::uint64_t seed, const store::DeletionsKept& kept);

    void live_day();
    [[nodiscard]] Footprint measure();

    // The first operation that was refused or did not finish; empty if there is none.
    [[nodiscard]] const std::string& failure() const { return failure_; }

    [[nodiscard]] const YearCounts& counts() const { return counts_; }

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override;

private:
    void live_hour();
    void maintain_nodes();
    void deploy_base();
    void deploy_preview();
    void release(const std::string& project, std::vector<job::Spec> jobs);
    void write(const std::string& key, std::optional<Blob> body);
    void await(const std::string& what, const std::function<bool()>& holds);
    void report(const std::string& what);
    [[nodiscard]] Host any_running_host();
    [[nodiscard]] const placement::View& view() const;

    Cluster cluster_;
    std::uint32_t hour_ = 0;
    std::uint32_t previews_ = 0;
    std::uint64_t requests_ = 0;
    std::vector<std::string> open_releases_;
    YearCounts counts_;
    std::string failure_;
};

}  // namespace shoal::chaos
