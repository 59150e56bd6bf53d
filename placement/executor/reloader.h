// Gives the running replicas of this node new file contents, without a restart.
//
// A container's files are those of its promise, unless the promise is marked on disk
// (Promise::reload_signal). The files of a marked promise are restored unless its reload succeeds.
#pragma once

#include "placement/executor/executor.h"
#include "placement/model/agenda.h"

#include <cstdint>
#include <map>
#include <string>

namespace shoal::placement {

class Reloader {
public:
    Reloader(const View& view, Executor& executor) : view_(view), executor_(executor) {}

    // A request that does not apply is ignored. The coordinator repeats it while it is needed.
    void requested(const ReloadRequest& request, Effects& out);

    // Call these after the executor has got the same input.
    void listed(Effects& out);
    void reported(const ContainerReport& report, Effects& out);
    void checked(Instant now, const CheckReport& report, Effects& out);
    void persisted(Token token, Effects& out);
    void persist_failed(Token token, Effects& out);
    void tick(Instant now, Effects& out);

    [[nodiscard]] Instant wakeup() const { return tasks_.next(); }

private:
    enum class Step : std::uint8_t { Marking, Applying, Restoring };

    struct Task {
        [[nodiscard]] Instant due() const { return retry_at; }

        Step step = Step::Marking;
        job::Before target{};
        HealthCheck check{};
        bool may_have_signalled = false;  // the program may have read the new files
        Token token = 0;                  // of the mark
        std::uint64_t number = 0;         // of the ReloadContainer that awaits its answer
        Instant retry_at = kNever;
    };

    void run(const ContainerId& id, Step step, Effects& out);
    void applied(Instant now, const CheckReport& report, Effects& out);
    void show(const ContainerId& id, bool failed, const StatusText& detail, Effects& out);
    void finish(const ContainerId& id, Effects& out);
    [[nodiscard]] bool is_in_force(const ContainerId& id, const job::Before& target) const;

    const View& view_;
    Executor& executor_;
    Agenda<ContainerId, Task> tasks_;
    std::map<Token, ContainerId> marks_;  // on their way to disk
};

}  // namespace shoal::placement
