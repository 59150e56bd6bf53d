// Who reaches whom, out of what each node says of its own links; asks and shows nothing itself.
//
// A node that cannot be asked is judged by the others alone. Between two that can, each of the two
// ways is known for itself: that is how a wall that lets one side through is found.
#pragma once

#include "cli/client/responses.h"

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace shoal::cli {

class Links {
public:
    struct Trouble {
        std::string kind{};  // "no-answer", "cut", "one-way", "udp", "tcp", "address", "tunnel"
        std::string from{};  // who does not reach; empty: everybody's matter
        std::string to{};
        std::string text{};
    };

    // `node` as GET /v1/nodes has it, `links` as it answers GET /v1/links itself.
    void answered(const api::Node& node, const Json& links);
    void silent(const api::Node& node, const std::string& why);

    // Between two nodes that answered.
    [[nodiscard]] std::size_t pairs() const;
    [[nodiscard]] std::vector<Trouble> troubles() const;

    struct Node {
        std::string id{};
        std::string name{};
        std::string address{};
        std::string silence{};                              // why it could not be asked
        std::map<std::string, Received<api::LinkTo>> to{};  // by id, as it says itself
        std::string address_warning{};
    };

    [[nodiscard]] const std::vector<Node>& nodes() const { return nodes_; }

private:
    [[nodiscard]] Trouble judge(const Node& silent) const;

    std::vector<Node> nodes_{};
};

// What one says of its link to another; null if nothing.
[[nodiscard]] const Received<api::LinkTo>& link_between(const Links::Node& from,
                                                        const Links::Node& to);

}  // namespace shoal::cli
