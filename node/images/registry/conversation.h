// Questions to one registry in its own terms: paths below a repository, and logins as it asks for
// them.
#pragma once

#include "node/images/registry/tokens.h"
#include "node/images/registry/visit.h"

#include <string>

namespace shoal::host::registry {

class Conversation {
public:
    Conversation(Transfer& transfer, Tokens& tokens, Visit visit)
        : transfer_(transfer), tokens_(tokens), visit_(std::move(visit)) {}

    [[nodiscard]] const Visit& visit() const { return visit_; }

    // `path` is "manifests/latest". Any status is an answer, 401 only when nothing more can be
    // done.
    [[nodiscard]] Outcome<Answer> ask(const std::string& path, Question question);

private:
    Transfer& transfer_;
    Tokens& tokens_;
    Visit visit_;
};

}  // namespace shoal::host::registry
