#include "node/host/features/services/kept.h"

#include "node/agent/facts.h"

#include <chrono>
#include <utility>

namespace shoal::host {
namespace {

// Shorter than clients wait: Eureka's give up after 8 s.
constexpr std::chrono::seconds kKeptWithin{5};

struct HeldAnswer {
    std::string key{};
    std::chrono::steady_clock::time_point until{};
    http::Response answer{};
    http::Respond respond{};
};

void give_when_kept(Node& node, const HeldAnswer& held) {
    const auto* member = node.member();
    if (member == nullptr || !member->cluster().store().is_pending(held.key)) {
        return held.respond(held.answer);
    }
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(held.until - std::chrono::steady_clock::now());
    if (left.count() <= 0) {
        return held.respond(
            http::json_error(503, "unavailable",
                             "this node has not written the change to its disk, and keeps trying",
                             "shoal status shows the problem; retry the request"));
    }
    auto& changes = node.changes();
    changes.await({std::string{agent::kServicePrefix}}, changes.now(), left,
                  [&node, held] { give_when_kept(node, held); });
}

}  // namespace

void answer_when_kept(Node& node, const std::string& id, http::Response answer,
                      http::Respond respond) {
    give_when_kept(node, {.key = std::string{agent::kServicePrefix} + id,
                          .until = std::chrono::steady_clock::now() + kKeptWithin,
                          .answer = std::move(answer),
                          .respond = std::move(respond)});
}

}  // namespace shoal::host
