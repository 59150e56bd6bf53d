#include "node/containerd/reload.h"

#include "node/containerd/client/tasks.h"
#include "node/containerd/common/labels.h"
#include "node/containerd/exec/check.h"
#include "node/containerd/mounts/mounting.h"

#include <utility>

namespace shoal::host::ctrd {

Awaitable<placement::CheckReport> run_reload(std::shared_ptr<Site> site,
                                             placement::ReloadContainer request) {
    placement::CheckReport out{.id = request.id, .number = request.number};
    const auto name = containerd_id({site->settings.node, request.id});
    // Without containerd, the new files would stay in the container unchecked.
    if (!site->connected) co_return out;
    const auto written = rewrite_files(*site, name, request.files);
    if (!written) {
        out.outcome = placement::CheckOutcome::Failed;
        out.output = written.error().detail;
        co_return out;
    }
    if (job::asks(request.check)) {
        placement::CheckContainer check{request.id, request.number, request.check};
        auto checked = co_await run_check(site, std::move(check));
        if (checked.outcome == placement::CheckOutcome::Failed) {
            checked.output = "the on_change check failed: " + checked.output;
        }
        if (checked.outcome != placement::CheckOutcome::Passed) co_return checked;
    }
    if (request.signal != 0) {
        co_await begun(site->client, name);
        const int signal = static_cast<int>(request.signal);
        const auto sent = co_await site->client.kill_task(name, signal, false);
        if (!sent) {
            out.output = sent.error().detail;
            co_return out;
        }
    }
    out.outcome = placement::CheckOutcome::Passed;
    co_return out;
}

}  // namespace shoal::host::ctrd
