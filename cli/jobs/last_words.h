// What a replica wrote before it ended: most often the reason, which its exit status alone is not.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// The arguments of `shoal logs` that select the container which the slot's detail is about, such as
// "web.0" or "web.0 -c proxy".
[[nodiscard]] std::string log_arguments(const std::string& replica, const api::Slot& slot);

// "\n  | text" for each line, '!' for those of its standard error; empty if there are none to be
// had.
[[nodiscard]] std::string last_words(Context& context, const std::string& job,
                                     const api::Slot& slot);

// The same for the one container that the fields `index`, `node` and `epoch` name.
[[nodiscard]] std::string last_words_of_epoch(Context& context, const std::string& job,
                                              const api::Slot& replica);

}  // namespace shoal::cli
