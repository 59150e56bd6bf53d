// A lane does the work on one container: everything that was asked for, in that order, one thing at
// a time.
//
// start() and stop() ask for work, and the end of the program is a piece of work, too. So a restart
// never overtakes the removal of what it replaces. A lane with nothing to do whose container does
// not run is finished and can be forgotten.
#pragma once

#include "node/containerd/client/gate.h"
#include "node/containerd/common/site.h"
#include "node/runtime/oci/ending.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

namespace shoal::host::ctrd {

class Lane : public std::enable_shared_from_this<Lane> {
public:
    // `finished` is called whenever the lane has nothing left to do and may be dropped.
    Lane(std::shared_ptr<Site> site, placement::ContainerId id, std::function<void()> finished);

    void start(placement::StartContainer request);
    // Fetches and unpacks the images of the request.
    void prepare(placement::CheckContainer request, Runtime::Checked done);
    void reload(placement::ReloadContainer request, Runtime::Checked done);
    void stop(const placement::StopContainer& request);
    // The container runs already.
    void adopt(bool in_pod);
    // The container has ended or never began: remove what is left of it, and report nothing.
    void sweep(bool in_pod);

    // A process of the container was killed for want of memory.
    void saw_oom();

    [[nodiscard]] bool idle() const { return !working_ && !running_; }

    [[nodiscard]] bool is_running() const { return running_; }

private:
    struct Stop {};

    struct Ended {};

    struct Sweep {};

    struct Reload {
        placement::ReloadContainer request;
        Runtime::Checked done;
    };

    struct Prepare {
        placement::CheckContainer request;
        Runtime::Checked done;
    };

    using Work = std::variant<placement::StartContainer, Stop, Ended, Sweep, Reload, Prepare>;

    struct End {
        std::int32_t code = 0;
        std::string detail{};  // why, if the code alone does not say it
    };

    void ask(Work work);
    Awaitable<void> work();
    Awaitable<bool> carry_out(const Work& next);
    void answer_unfinished(const Work& unfinished);
    void sweep_next();
    Awaitable<void> run(const placement::StartContainer& request);
    Awaitable<void> run(const Stop& stop);
    Awaitable<void> run(const Ended& ended);
    Awaitable<void> run(const Sweep& sweep);
    Awaitable<void> run(const Reload& reloading);
    Awaitable<void> run(const Prepare& preparing);

    Awaitable<Result<void>> fetch_image(std::string name);
    Awaitable<Result<void>> try_start(const placement::StartContainer& request, bool again);
    Awaitable<bool> end_it();
    Awaitable<void> watch();
    Awaitable<std::optional<End>> ask_how_it_ended();
    Awaitable<void> remove_for_good();
    void release_network() const;
    [[nodiscard]] bool stop_is_asked() const;
    void begin_watch();
    Awaitable<placement::ContainerReport> running_report();
    void look_for_kill();
    Awaitable<void> tell_of_shortage();
    // An error with a cause does not quote the command.
    void failed_to_start(const std::string& why, Cause cause = {});
    [[nodiscard]] placement::ContainerReport exit_report() const;

    std::shared_ptr<Site> site_;
    placement::ContainerId id_;
    std::string name_;  // in containerd
    std::function<void()> finished_;
    std::deque<Work> queue_;
    bool working_ = false;
    bool running_ = false;
    bool in_pod_ = false;        // Only a stop releases its network.
    bool ends_replica_ = false;  // The stop that is under way releases the network.
    oci::Shortage shortage_;
    Moment oom_kill_by_{};    // The last out-of-memory event may lead to a kill until then.
    std::optional<End> end_;  // of the last one that ran here
    Gate changed_;            // the program ended, or has to stop sooner
    Moment stop_by_ = Moment::max();
};

}  // namespace shoal::host::ctrd
