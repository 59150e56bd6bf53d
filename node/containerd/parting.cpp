#include "node/containerd/parting.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/containerd/client/guarded.h"
#include "node/containerd/client/tasks.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/common/site.h"
#include "node/containerd/exec/check.h"
#include "node/containerd/freezer.h"
#include "node/containerd/launch.h"
#include "node/runtime/oci/exec.h"

#include <asio/co_spawn.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/local/stream_protocol.hpp>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <exception>
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <sys/un.h>
#include <utility>
#include <vector>

namespace shoal::host::ctrd {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::milliseconds kRetry{200};
constexpr std::chrono::milliseconds kDependentPoll{50};
// The grace of a container whose record names none because an older version made it: what systemd
// gives to all that is left.
constexpr std::chrono::milliseconds kGraceUnknown{90'000};

constexpr std::chrono::milliseconds kLeastGraceInPod{2'000};
constexpr std::uint32_t kMainStopOrder = 1;

using Tell = std::function<void(const std::string&)>;

bool answers(const std::string& path) {
    if (path.empty() || path.size() >= sizeof(sockaddr_un::sun_path)) return false;
    asio::io_context loop;
    asio::local::stream_protocol::socket door{loop};
    asio::error_code error;
    door.connect(asio::local::stream_protocol::endpoint{path}, error);
    return !error;
}

// runc keeps a folder for each container there is, where nothing outlives the host's last boot.
bool runs_nothing(const Parting& parting) {
    std::error_code error;
    const bool empty =
        std::filesystem::is_empty(parting.runc_root + "/" + parting.name_space, error);
    return error ? error == std::errc::no_such_file_or_directory : empty;
}

std::chrono::milliseconds grace_of(const ContainerRecord& record) {
    const auto told = record.labels.find(kGraceLabel);
    if (told == record.labels.end()) return kGraceUnknown;
    const auto number = parse_number<std::uint32_t>(told->second);
    return number ? std::chrono::milliseconds{*number} : kGraceUnknown;
}

std::string name_of(const ContainerRecord& record) {
    const auto identity = read_labels(record.labels);
    if (!identity) return record.id;
    const auto& id = identity->id;
    return id.name.empty() ? to_string(id.slot) : to_string(id.slot) + " (" + id.name + ")";
}

std::string in_seconds(std::chrono::milliseconds time) {
    const auto tenths = (time.count() + 50) / 100;
    const auto whole = std::to_string(tenths / 10);
    return (tenths % 10 == 0 ? whole : whole + "." + std::to_string(tenths % 10)) + " s";
}

std::string signal_word(int number) {
    const char* name = ::sigabbrev_np(number);
    return name == nullptr ? "signal " + std::to_string(number) : "SIG" + std::string{name};
}

// Without a label, as in pods that release 0.3.0 has started, the main container stops first.
std::uint32_t stop_order_of(const ContainerRecord& record, bool is_main) {
    if (is_main) return kMainStopOrder;
    const auto told = record.labels.find(kStopOrderLabel);
    return parse_number<std::uint32_t>(told == record.labels.end() ? "" : told->second)
        .value_or(kMainStopOrder + 1);
}

// The running containers of one replica, by their order. Those of one stage stop together.
using StopStages = std::map<std::uint32_t, std::vector<ContainerRecord>>;

class Ending {
public:
    Ending(const asio::any_io_executor& executor, const Parting& parting, const Tell& tell)
        : site_(executor,
                {.socket = parting.socket,
                 .name_space = parting.name_space,
                 .checks_root = parting.checks_root},
                {}),
          patience_(parting.patience),
          order_limit_(parting.order_limit),
          tell_(tell),
          one_less_(executor) {}

    Ending(const Ending&) = delete;
    Ending& operator=(const Ending&) = delete;

    ~Ending() { site_.client.close(); }

    Awaitable<Result<void>> all() {
        const auto began = steady_clock::now();
        auto tasks = co_await list();
        if (!tasks) {
            co_return fail(tasks.error().code,
                           "containerd: " + tasks.error().detail +
                               "; running containers are left for the system to stop");
        }
        std::erase_if(*tasks, [](const Task& task) { return task.state == TaskState::Stopped; });
        if (tasks->empty()) co_return Result<void>{};
        tell_("stopping " + std::to_string(tasks->size()) +
              (tasks->size() == 1 ? " container" : " containers"));
        replicas_ = co_await group_by_replica(*tasks);
        for (const auto& replica : replicas_) {
            asio::co_spawn(
                site_.executor, [this, stages = replica.second] { return end_replica(stages); },
                LogsException{"stopping a replica"});
        }
        while (ended_.size() < tasks->size()) {
            co_await one_less_.wait();
        }
        if (!stays_.empty())
            co_return fail(Errc::Unavailable, "containers that could not be stopped: " + stays_);
        const auto took = steady_clock::now() - began;
        tell_("all containers stopped after " +
              in_seconds(std::chrono::duration_cast<std::chrono::milliseconds>(took)));
        co_return Result<void>{};
    }

private:
    Awaitable<Result<std::vector<Task>>> look() const {
        const auto records = co_await site_.client.containers();
        if (!records) co_return fail(records.error());
        auto tasks = co_await tasks_of(site_.client, *records);
        co_return tasks;
    }

    Awaitable<Result<std::vector<Task>>> list() const {
        const auto end = steady_clock::now() + patience_;
        for (;;) {
            auto tasks = co_await look();
            if (tasks || !may_pass(tasks.error()) || steady_clock::now() >= end) co_return tasks;
            co_await pause(site_.executor, kRetry);
        }
    }

    Awaitable<std::map<std::string, StopStages>> group_by_replica(std::vector<Task> tasks) const {
        std::map<std::string, StopStages> out;
        for (const Task& task : tasks) {
            auto record = co_await site_.client.container(task.id);
            if (!record) record = ContainerRecord{.id = task.id};
            const auto identity = read_labels(record->labels);
            const bool is_main = !identity || identity->id.name.empty();
            const auto main =
                is_main ? task.id : containerd_id({identity->node, replica_id(identity->id)});
            out[main][stop_order_of(*record, is_main)].push_back(*record);
        }
        co_return out;
    }

    // Returns null if no container that depends on the job is left.
    [[nodiscard]] const ContainerRecord* running_dependent(const std::string& job) const {
        for (const auto& replica : replicas_) {
            for (const auto& stage : replica.second) {
                for (const ContainerRecord& other : stage.second) {
                    if (!ended_.contains(other.id) && depends_on(other.labels, job)) return &other;
                }
            }
        }
        return nullptr;
    }

    Awaitable<void> wait_for_dependents(ContainerRecord record) {
        const auto identity = read_labels(record.labels);
        if (!identity) co_return;
        const auto end = steady_clock::now() + order_limit_;
        while (const ContainerRecord* dependent = running_dependent(identity->id.slot.job)) {
            if (steady_clock::now() >= end) {
                tell_(to_string(identity->id.slot) + " is stopped although " + name_of(*dependent) +
                      ", which depends on it, has not exited within " + in_seconds(order_limit_));
                co_return;
            }
            co_await pause(site_.executor, kDependentPoll);
        }
    }

    // As in placement::Pod, all hooks run first, and the containers share one grace period.
    Awaitable<void> end_replica(StopStages stages) {
        co_await wait_for_dependents(stages.begin()->second.front());
        for (const auto& stage : stages) {
            for (const ContainerRecord& record : stage.second) {
                auto hooks = guarded("a pre_stop hook", run_pre_stop_hooks(record), false);
                (void)co_await std::move(hooks);
            }
        }
        const auto whole = grace_of(stages.begin()->second.front());
        const auto deadline = steady_clock::now() + whole;
        for (const auto& stage : stages) {
            auto left =
                std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
            if (stage.first < kMainStopOrder && stages.contains(kMainStopOrder)) left /= 2;
            const auto grace = std::max(left, std::min(whole, kLeastGraceInPod));
            co_await end_together(stage.second, grace);
        }
    }

    Awaitable<void> end_together(std::vector<ContainerRecord> records,
                                 std::chrono::milliseconds grace) {
        for (const ContainerRecord& record : records) {
            asio::co_spawn(
                site_.executor, [this, record, grace] { return end(record, grace); },
                LogsException{"stopping a container"});
        }
        for (const ContainerRecord& record : records) {
            while (!ended_.contains(record.id)) {
                co_await one_less_.wait();
            }
        }
    }

    Awaitable<void> end(ContainerRecord record, std::chrono::milliseconds grace) {
        const std::string& id = record.id;
        auto ending = guarded("stopping a container", end_it(record, grace), false);
        const bool gone = co_await std::move(ending);
        if (!gone) stays_ += (stays_.empty() ? "" : ", ") + id;
        ended_.insert(id);
        one_less_.open();
    }

    // Returns false if one has failed.
    Awaitable<bool> run_pre_stop_hooks(ContainerRecord record) {
        const auto hooks = oci::pre_stop_in_spec(record.spec);
        for (const auto& hook : hooks) {
            const auto report = co_await run_hook(site_, record, hook);
            if (report.outcome == placement::CheckOutcome::Passed) continue;
            tell_(name_of(record).append(": a pre_stop hook failed: ").append(report.output));
            co_return false;
        }
        co_return true;
    }

    // True if it is over.
    Awaitable<bool> end_it(ContainerRecord record, std::chrono::milliseconds grace) {
        const std::string& id = record.id;
        const auto end = steady_clock::now() + grace;
        const int polite = co_await stop_signal(site_, id);
        const auto asked = co_await ask(id, polite, end);
        // The container ended by itself a moment ago.
        if (!asked && asked.error().code == Errc::NotFound) co_return true;
        bool over = co_await ends_by(id, end);
        if (!over) {
            tell_(name_of(record) + " did not exit within " + in_seconds(grace) + " of " +
                  signal_word(polite) + " and is killed");
            (void)co_await site_.client.kill_task(id, SIGKILL, true);
            over = co_await ends_by(id, steady_clock::now() + kDeath);
        }
        // Without its task it counts as lost with the host, not as ended.
        const auto gone = co_await site_.client.delete_task(id);
        co_return over && (gone || gone.error().code == Errc::NotFound);
    }

    Awaitable<Result<void>> ask(std::string id, int signal, steady_clock::time_point end) const {
        for (;;) {
            auto asked = co_await site_.client.kill_task(id, signal, false);
            if (asked || !may_pass(asked.error()) || steady_clock::now() >= end) co_return asked;
            co_await pause(site_.executor, kRetry);
        }
    }

    Awaitable<bool> ends_by(std::string id, steady_clock::time_point end) const {
        for (;;) {
            const auto left =
                std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
            if (left.count() <= 0) co_return false;
            const auto ended = co_await site_.client.wait_task(id, left);
            if (ended || ended.error().code == Errc::NotFound) co_return true;
            co_await pause(site_.executor, std::min(left, kRetry));
        }
    }

    Site site_;
    std::chrono::milliseconds patience_;
    std::chrono::milliseconds order_limit_;
    std::map<std::string, StopStages> replicas_{};
    const Tell& tell_;
    std::set<std::string> ended_{};  // including those that could not be stopped
    Gate one_less_;
    std::string stays_{};
};

}  // namespace

Result<void> end_containers(const Parting& parting, const Tell& tell) {
    if (answers(parting.agent_socket)) {
        return fail(Errc::Conflict, "the agent of this node is running (" + parting.agent_socket +
                                        ") and would treat the stopped containers as crashed");
    }
    // containerd may be gone or never have come, and nobody has to wait for it.
    if (runs_nothing(parting)) return {};
    thaw_containers({.name_space = parting.name_space, .runc_root = parting.runc_root});
    asio::io_context loop{1};
    const auto open = asio::make_work_guard(loop);
    Result<void> out;
    Ending ending{loop.get_executor(), parting, tell};
    asio::co_spawn(
        loop, [&ending] { return ending.all(); },
        [&](const std::exception_ptr& /*none is thrown*/, Result<void> ended) {
            out = std::move(ended);
            loop.stop();
        });
    loop.run();
    return out;
}

}  // namespace shoal::host::ctrd
