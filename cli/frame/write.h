// What every write of a job or a value has in common: a submission id, so that a retry at another
// node is the same write, the copies demanded, and the word on who has it.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Draws a submission id, unless the request brings its own.
[[nodiscard]] Request write_request(const Context& context, Request request);

// "generation 3, stored on 3 nodes"
[[nodiscard]] std::string written(const Json& answer);

// Sends it. What came back says which generation it made, and what there is to warn of.
Outcome<Json> send(Context& context, Request request);

// Prints the warnings of these writes, such as which nodes do not have one yet. The writes stand
// all the same. What several have in common is said once.
void warn_of(Context& context, const std::vector<Json>& answers);

// Warns that the image of a job just written wants folders kept in which nothing is mounted.
// `remedy` says how this command would mount something.
void warn_of_unkept(Context& context, const Json& answer, const std::string& remedy);

// Sends a write, and warns of nodes that do not have it yet.
Outcome<Json> write(Context& context, Request request);

// Shows "SENTENCE: generation 3, stored on 3 nodes".
void show_written(Context& context, const Json& answer, const std::string& name,
                  const std::string& sentence);

// Both.
Outcome<Exit> send_write(Context& context, Request request, const std::string& name,
                         const std::string& sentence);

}  // namespace shoal::cli
