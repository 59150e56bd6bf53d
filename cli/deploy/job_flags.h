// The flags of `shoal run` that say a member of the job: each member with a flag in the table of
// node/job/members.h has one.
#pragma once

#include "cli/frame/command.h"
#include "cli/text/failure.h"
#include "cli/text/json.h"

#include <functional>
#include <list>
#include <string>
#include <vector>

namespace shoal::cli {

class JobFlags {
public:
    JobFlags();

    void add_to(Command& command);

    // What was given for a member's flag. Empty: it was not given.
    [[nodiscard]] const std::vector<std::string>& given(const std::string& member) const;

    // Sets the members whose flags were given.
    Outcome<void> put_into(Json& job) const;

private:
    using Read = std::function<Result<Json>(const std::vector<std::string>& texts)>;

    struct Flag {
        std::string object{};  // the member it is in: "process", "health"; empty: the job itself
        std::string member{};
        std::string names{};  // "-u,--user"
        std::string takes{};  // empty: nothing
        std::string help{};
        bool repeats = false;
        std::vector<std::string> words{};  // the only ones it takes; empty: any
        Read read{};
        std::vector<std::string> texts{};  // what was typed
        bool is_on = false;                // of one that takes nothing
    };

    struct Collector;

    std::list<Flag> flags_{};  // the parser holds on to where each is
};

}  // namespace shoal::cli
