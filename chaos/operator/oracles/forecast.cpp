// This oracle checks "True forecast" of docs/guarantees.md#data. A pessimistic forecast passes.
#include "chaos/operator/oracles/oracle.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

class ForecastOracle final : public Oracle {
public:
    ForecastOracle(const Evidence& evidence, const VolumeOracle& contents, Forecaster forecaster)
        : Oracle{"forecast", evidence}, contents_(contents), forecaster_(std::move(forecaster)) {}

    void before(const Action& action) override {
        expected_.clear();
        if (action.verb != Verb::PowerOff || world().members().size() < 2 ||
            !declared().is_resting() || !are_volumes_settled())
            return;
        lost_ = action.node;
        cut_at_ = now();
        deadline_ = now();
        const auto forecast = forecaster_(lost_);
        for (const DeclaredJob& job : declared().jobs()) {
            if (job.file.is_batch()) continue;
            const auto found = forecast.find(job.file.name);
            const auto running = static_cast<std::uint32_t>(world().replicas(job.file.name).size());
            const Prediction prediction =
                found == forecast.end() ? Prediction{running} : found->second;
            expected_.emplace_back(&job, prediction);
            const Duration tasks = prediction.queued == 0 ? 0s : longest_task() + 10s;
            deadline_ = std::max(deadline_, now() + prediction.after + tasks + 30s);
        }
    }

    void container_runs(Instant /*now*/, const Machine& m,
                        const placement::ContainerId& id) override {
        for (const auto& [job, prediction] : expected_) {
            if (job->file.name == id.slot.job && prediction.data_loss)
                check_loss(*job, m.host, *prediction.data_loss);
        }
    }

    void every_second() override {
        if (expected_.empty() || now() < deadline_) return;
        note_demand();
        for (const auto& [job, prediction] : expected_) {
            // Equals compete for room in any order
            // (docs/reference/priorities.md#the-order-for-free-room).
            if (surplus(*job, prediction) >= 0 || surplus_of_equals(*job) >= 0) continue;
            fail(job->file.name + " has " +
                 std::to_string(world().replicas(job->file.name).size()) +
                 " replicas after the loss of " + world().name(lost_) + ", and the forecast was " +
                 std::to_string(prediction.remaining + prediction.replaced));
        }
        expected_.clear();
    }

private:
    // The forecast holds only then (docs/guarantees.md#data).
    [[nodiscard]] bool are_volumes_settled() const {
        const auto is_updated = [&](const Round& round) {
            return round.instance == world().machine(round.host).instance;
        };
        return std::ranges::all_of(declared().jobs(), [&](const DeclaredJob& job) {
            return world().active_move(volume_of(job.file)) == nullptr &&
                   std::ranges::all_of(world().standbys(volume_of(job.file)), is_updated);
        });
    }

    [[nodiscard]] std::chrono::seconds longest_task() const {
        std::uint32_t seconds = 90;
        for (const DeclaredJob& job : declared().jobs()) {
            seconds = std::max(seconds, job.file.task_seconds);
        }
        return std::chrono::seconds{seconds};
    }

    // A replica waits for an unknown time behind endless tasks, or a backlog of a higher priority
    // (docs/reference/commands.md#shoal-doctor---failover).
    [[nodiscard]] std::int64_t surplus(const DeclaredJob& job, const Prediction& prediction) const {
        const bool may_wait_long =
            std::ranges::any_of(declared().jobs(), [&](const DeclaredJob& other) {
                return other.file.is_batch() &&
                       (other.file.task_seconds == 0 || other.file.priority > job.file.priority);
            });
        const auto promised =
            prediction.remaining + prediction.replaced - (may_wait_long ? prediction.queued : 0);
        return std::ssize(world().replicas(job.file.name)) -
               std::min(promised, job.least_replicas());
    }

    [[nodiscard]] std::int64_t surplus_of_equals(const DeclaredJob& job) const {
        std::int64_t out = 0;
        for (const auto& [other, prediction] : expected_) {
            if (other->file.priority == job.file.priority) out += surplus(*other, prediction);
        }
        return out;
    }

    void check_loss(const DeclaredJob& job, Host host, Duration forecast) {
        const auto volume = volume_of(job.file);
        const auto& directories = world().files(host).volumes;
        const auto found = directories.find(volume);
        const auto last =
            found == directories.end() || found->second.empty() ? 0 : found->second.back();
        const auto written = contents_.origins(volume);
        const auto first_lost = std::ranges::upper_bound(written, last, {}, &WriteOrigin::number);
        if (first_lost == written.end() || first_lost->at >= cut_at_ - forecast - 1s) return;
        fail(job.file.name + " has lost the writes of " +
             std::to_string((cut_at_ - first_lost->at) / 1s) + " s, and the forecast was " +
             std::to_string(forecast / 1s) + " s");
    }

    const VolumeOracle& contents_;
    Forecaster forecaster_;
    std::vector<std::pair<const DeclaredJob*, Prediction>> expected_;
    Host lost_ = 0;
    Instant cut_at_{};
    Instant deadline_{};
};

}  // namespace

std::unique_ptr<Oracle> make_forecast(const Evidence& evidence, const VolumeOracle& contents,
                                      Forecaster forecaster) {
    return std::make_unique<ForecastOracle>(evidence, contents, std::move(forecaster));
}

}  // namespace shoal::chaos::ops
