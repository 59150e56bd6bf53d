#include "node/containerd/exec/check.h"

#include "node/containerd/common/gateway_connections.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/common/replica_address.h"
#include "node/containerd/exec/check_output.h"
#include "node/containerd/exec/exec_start.h"
#include "node/containerd/exec/process_group.h"
#include "node/platform/sys/secret.h"
#include "node/runtime/oci/health.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <csignal>
#include <optional>
#include <string>
#include <utility>

namespace shoal::host::ctrd {
namespace {

using placement::CheckOutcome;
using placement::CheckReport;

// The container may have ended meanwhile; that will be told in its own time.
bool says_nothing(const Error& error) {
    return may_pass(error) || error.code == Errc::NotFound;
}

std::string shortened(std::string text) {
    // runc first tells through which steps the error came.
    constexpr std::string_view kNews = "exec failed: ";
    if (const auto at = text.rfind(kNews); at != std::string::npos)
        text.erase(0, at + kNews.size());
    if (text.size() > job::kCheckOutputMax) text.resize(job::kCheckOutputMax);
    return text;
}

struct Ended {
    std::uint32_t code = 0;
    bool too_late = false;
};

Awaitable<Result<Ended>> wait_or_kill(Site& site, ExecId id, std::uint32_t pid,
                                      std::chrono::milliseconds timeout) {
    const auto code = co_await site.client.wait_exec(id, timeout);
    if (code) co_return Ended{*code, false};
    if (code.error().code != Errc::TimedOut) co_return fail(code.error());
    signal_group(pid, id.container, SIGKILL);
    const auto killed = co_await site.client.kill_exec(id, SIGKILL);
    if (!killed && may_pass(killed.error())) co_return fail(killed.error());
    const auto late = co_await site.client.wait_exec(id, kDeath);
    if (!late) co_return fail(late.error());
    co_return Ended{*late, true};
}

// From its start to its end; nothing is left of it in containerd afterwards.
Awaitable<Result<Ended>> run_process(Site& site, ExecId id, std::string process,
                                     std::shared_ptr<CheckOutput> output,
                                     std::chrono::milliseconds timeout) {
    TaskStreams streams{.out = output->path(), .err = output->path()};
    const auto created =
        co_await site.client.create_exec(id, std::move(process), std::move(streams));
    if (!created) co_return fail(created.error());
    Result<Ended> ended;
    const auto pid = co_await site.client.start_exec(id);
    if (pid) {
        output->on_too_much(
            [group = *pid, container = id.container] { signal_group(group, container, SIGKILL); });
        ended = co_await wait_or_kill(site, id, *pid, timeout);
    } else {
        ended = fail(pid.error());
    }
    (void)co_await site.client.delete_exec(id);
    co_return ended;
}

void judge(const Result<Ended>& ended, CheckOutput& output, std::chrono::milliseconds timeout,
           CheckReport& out) {
    const bool too_much = output.is_too_much();  // Output during the kill does not count.
    auto said = output.finish();
    if (!ended) {
        if (says_nothing(ended.error())) return;
        out.outcome = CheckOutcome::Failed;
        out.output = shortened(ended.error().detail);
        return;
    }
    out.output = std::move(said);
    out.outcome =
        ended->code == 0 && !ended->too_late ? CheckOutcome::Passed : CheckOutcome::Failed;
    if (too_much) {
        out.outcome = CheckOutcome::Failed;
        out.output = fmt::format("wrote more than {} KiB of output and was killed: {}",
                                 CheckOutput::kMost >> 10U, out.output);
    } else if (ended->too_late) {
        out.output = fmt::format("took longer than {} ms and was killed{}{}", timeout.count(),
                                 out.output.empty() ? "" : ": ", out.output);
    } else if (out.output.empty() && ended->code != 0) {
        out.output = fmt::format("exited with status {}", ended->code);
    }
    if (out.output.size() > job::kCheckOutputMax) {
        out.output = shortened(std::move(out.output));
    }
}

Awaitable<CheckReport> answer_hook(Site& site, placement::CheckContainer request) {
    CheckReport out;
    if (request.hook && !site.closed && site.connected) {
        const auto name = containerd_id({site.settings.node, request.id});
        const auto record = co_await site.client.container(name);
        if (record) {
            out = co_await run_hook(site, *record, *request.hook);
        }
    }
    out.id = request.id;
    out.number = request.number;
    co_return out;
}

}  // namespace

Awaitable<CheckReport> run_hook(Site& site, ContainerRecord record, job::ExecHook hook) {
    CheckReport out;
    const ExecId id{record.id, fmt::format("hook-{:016x}", random_u64())};
    const std::chrono::milliseconds timeout{hook.timeout_ms};
    auto pipe = CheckOutput::open(site.executor, site.settings.checks_root, id.exec);
    if (!pipe) {
        out.outcome = CheckOutcome::Failed;
        out.output = shortened(pipe.error().detail);
        co_return out;
    }
    auto process = co_await process_of_hook(site, std::move(record), std::move(hook));
    Result<Ended> ended;
    if (process) {
        ended = co_await run_process(site, id, std::move(*process), *pipe, timeout);
    } else {
        ended = fail(process.error());
    }
    judge(ended, **pipe, timeout, out);
    co_return out;
}

Awaitable<CheckReport> run_check(std::shared_ptr<Site> site, placement::CheckContainer request) {
    if (request.hook) {
        auto report = co_await answer_hook(*site, std::move(request));
        co_return report;
    }
    if (!request.idle_ports.empty()) {
        auto report = co_await run_idle_check(*site, std::move(request));
        co_return report;
    }
    if (job::uses_network(request.check)) {
        auto report = co_await run_network_check(*site, std::move(request));
        co_return report;
    }
    CheckReport out{.id = request.id, .number = request.number};
    const auto place = co_await site->checks.enter();
    if (site->closed || !site->connected) co_return out;
    const auto name = containerd_id({site->settings.node, request.id});
    const auto record = co_await site->client.container(name);
    if (!record) co_return out;
    auto words = oci::check_words(request.check, oci::shell_in_spec(record->spec));
    auto process = oci::process_beside(record->spec, std::move(words));
    if (!process) co_return out;
    const auto exec = fmt::format("check-{:016x}", random_u64());
    auto pipe = CheckOutput::open(site->executor, site->settings.checks_root, exec);
    if (!pipe) {
        spdlog::warn("{} cannot be checked: {}", to_string(request.id.slot), pipe.error().detail);
        co_return out;
    }
    const std::chrono::milliseconds timeout{request.check.timeout_ms};
    const ExecId id{name, exec};
    const auto ended = co_await run_process(*site, id, std::move(*process), *pipe, timeout);
    judge(ended, **pipe, timeout, out);
    co_return out;
}

}  // namespace shoal::host::ctrd
