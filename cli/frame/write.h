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
[[nodiscard]] std::string written(const api::Written& receipt);

// Prints the warnings of these writes, such as which nodes do not have one yet. The writes stand
// all the same. What several have in common is said once.
void warn_of(Context& context, const std::vector<api::Written>& receipts);

// Warns that the image of a job just written wants folders kept in which nothing is mounted.
// `remedy` says how this command would mount something.
void warn_of_unkept(Context& context, const std::string& job,
                    const std::vector<std::string>& folders, const std::string& remedy);

// Shows "SENTENCE: generation 3, stored on 3 nodes".
void show_written(Context& context, const Json& answer, const std::string& name,
                  const std::string& sentence);

// Sends a write.
template <class Endpoint>
auto send(Context& context, const Endpoint& endpoint, CallArguments<Endpoint> arguments) {
    const auto request = write_request(context, request_for(endpoint, std::move(arguments)));
    return response_of(endpoint, context.client.call(request));
}

// Sends a write, and warns of nodes that do not have it yet.
template <class Endpoint>
auto write(Context& context, const Endpoint& endpoint, CallArguments<Endpoint> arguments) {
    auto answer = send(context, endpoint, std::move(arguments));
    if (answer) warn_of(context, {answer->written});
    return answer;
}

// Sends a write from request_for(), warns likewise, and shows the sentence.
Outcome<Exit> send_write(Context& context, Request request, const std::string& name,
                         const std::string& sentence);

}  // namespace shoal::cli
