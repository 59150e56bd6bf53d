// An action is a step whose names have been resolved.
#pragma once

#include "chaos/network.h"
#include "chaos/operator/sequence.h"

#include <functional>
#include <optional>
#include <string>

namespace shoal::chaos::ops {

struct Action {
    Verb verb = Verb::Settle;
    std::string subject{};  // a project or a job
    std::string argument{};
    Host node = 0;                // if the subject is a node
    std::optional<Host> other{};  // if the argument is a node
    Host via = 0;
    bool with_volumes = false;

    [[nodiscard]] bool is_fault() const { return verb >= Verb::PowerOff && verb != Verb::Settle; }
};

// It says whether a command has returned. It is empty if the command was refused.
using Completion = std::function<bool()>;

}  // namespace shoal::chaos::ops
