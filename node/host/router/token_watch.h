// Ends the streams and the waiting requests of an access token once it is no longer valid.
#pragma once

#include "node/host/core/node.h"
#include "node/platform/http/connection.h"
#include "node/platform/http/message.h"

#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

class TokenWatch : public std::enable_shared_from_this<TokenWatch> {
public:
    // The node must outlive it. A request that waits gets `refusal` when its token ends.
    TokenWatch(Node& node, http::Response refusal) : node_(node), refusal_(std::move(refusal)) {}

    // Returns the function that answers a request with this token. Only a request that `reads` is
    // refused while it waits, because any other may have taken effect.
    [[nodiscard]] http::Respond watching(const std::string& token, bool reads,
                                         http::Respond respond);

private:
    // One of the two pointers is set. The work has ended when it has expired.
    struct Use {
        std::string token{};
        std::weak_ptr<http::Respond> request{};
        std::weak_ptr<Pipe> stream{};
    };

    void add(Use use);
    void await_change();
    void end_invalid_uses();

    Node& node_;
    http::Response refusal_;
    std::vector<Use> uses_;
    bool is_waiting_ = false;
};

}  // namespace shoal::host
