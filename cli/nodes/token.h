// What the commands that create, secure and join a cluster share.
#pragma once

#include "cli/frame/context.h"
#include "node/api/endpoints/members.h"

#include <string>

namespace shoal::cli {

// Asks for the default join token.
Outcome<Received<api::JoinSecret>> ask_token(Context& context);

// Two lines to paste into the next machine's terminal as they are: the second answers the prompt of
// the first, so the token is in no argument list and in no shell history.
[[nodiscard]] std::string join_lines(const api::JoinSecret& token,
                                     const std::string& command = "join");

// The column EXPIRES of a join token or an access token.
[[nodiscard]] Cell token_expiry_cell(bool has_expired, const std::string& time);

}  // namespace shoal::cli
