// The oracles of the operator judge a run by the commands and by the simulated world. They use none
// of the product's rules. Each exception that they allow cites the manual.
#pragma once

#include "chaos/operator/action.h"
#include "chaos/operator/declared.h"
#include "chaos/oracles.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace shoal::chaos::ops {

struct Evidence {
    const World& world;
    const Declared& declared;
    Oracles& verdict;  // It keeps the first violation.
};

class Oracle : public Observer {
public:
    Oracle(const char* name, const Evidence& evidence) : name_(name), evidence_(evidence) {}

    // The action may still be refused. `settle` is no action.
    virtual void before(const Action& /*action*/) {}

    virtual void accepted(const Action& /*action*/) {}

    virtual void every_second() {}

    virtual void settled() {}

    [[nodiscard]] const char* name() const { return name_; }

    [[nodiscard]] bool has_demanded() const { return has_demanded_; }

protected:
    [[nodiscard]] const World& world() const { return evidence_.world; }

    [[nodiscard]] const Declared& declared() const { return evidence_.declared; }

    [[nodiscard]] Instant now() const { return world().now(); }

    void note_demand() { has_demanded_ = true; }

    void fail(std::string text) { evidence_.verdict.fail(name_, std::move(text)); }

private:
    const char* name_;
    Evidence evidence_;
    bool has_demanded_ = false;
};

// A prediction is what `doctor --failover` says about one job.
struct Prediction {
    std::uint32_t remaining = 0;
    std::uint32_t replaced = 0;
    std::uint32_t queued = 0;  // of the replaced ones
    Duration after{};
    std::optional<Duration> data_loss{};  // if a standby takes over
};

// It predicts the loss of that machine, for the jobs that would be affected.
using Forecaster = std::function<std::map<std::string, Prediction>(Host)>;

[[nodiscard]] std::unique_ptr<Oracle> make_model(const Evidence& evidence);
[[nodiscard]] std::unique_ptr<Oracle> make_volumes_first(const Evidence& evidence);
[[nodiscard]] std::unique_ptr<Oracle> make_writes(const Evidence& evidence,
                                                  const VolumeOracle& contents);
[[nodiscard]] std::unique_ptr<Oracle> make_no_needless_harm(const Evidence& evidence);
[[nodiscard]] std::unique_ptr<Oracle> make_forecast(const Evidence& evidence,
                                                    const VolumeOracle& contents,
                                                    Forecaster forecaster);

}  // namespace shoal::chaos::ops
