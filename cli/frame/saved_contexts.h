// The named connections of `shoal context`, in ~/.config/shoal/contexts.yaml.
#pragma once

#include "cli/frame/world.h"
#include "cli/text/failure.h"

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace shoal::cli {

// This context is built in. It is the agent of this machine.
inline constexpr std::string_view kDefaultContext = "default";

struct SavedContext {
    std::string address{};  // a list, as in SHOAL_ADDR
    std::string cluster{};  // the ID that the agents must report
    std::string token{};
    std::string ca{};  // an absolute path
};

struct SavedContexts {
    std::string current{};  // empty for the default context
    std::map<std::string, SavedContext> contexts{};
};

// Whether the text can be sent in an Authorization header.
[[nodiscard]] bool is_bearer_token(std::string_view text);

// A user without the file has no contexts. Fails if other users can access the file.
[[nodiscard]] Outcome<SavedContexts> load_contexts(const World& world);

// Replaces the file atomically and under a lock, unless `change` fails.
[[nodiscard]] Outcome<void> change_contexts(
    const World& world, const std::function<Outcome<void>(SavedContexts&)>& change);

[[nodiscard]] Failure no_such_context(const std::string& name);

}  // namespace shoal::cli
