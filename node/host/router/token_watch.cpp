#include "node/host/router/token_watch.h"

#include "node/host/core/access_tokens.h"

#include <chrono>
#include <map>
#include <utility>

namespace shoal::host {
namespace {

// An expiry or a revocation changes no token's entry.
constexpr std::chrono::seconds kTokenCheckInterval{1};

}  // namespace

http::Respond TokenWatch::watching(const std::string& token, bool reads, http::Respond respond) {
    const auto waiting = std::make_shared<http::Respond>(std::move(respond));
    if (reads) add({.token = token, .request = waiting});
    return [weak = weak_from_this(), token, waiting](http::Response response) {
        if (const auto upgrade = response.upgrade) {
            const auto begin = [weak, token, upgrade](std::shared_ptr<Pipe> pipe) {
                if (const auto self = weak.lock()) self->add({.token = token, .stream = pipe});
                upgrade->begin(std::move(pipe));
            };
            response.upgrade = std::make_shared<const http::Upgrade>(upgrade->protocol, begin);
        }
        if (const auto answer = std::exchange(*waiting, {})) answer(std::move(response));
    };
}

void TokenWatch::add(Use use) {
    uses_.push_back(std::move(use));
    await_change();
}

void TokenWatch::await_change() {
    if (uses_.empty() || std::exchange(is_waiting_, true)) return;
    node_.changes().await({access_token_key("")}, node_.changes().now(), kTokenCheckInterval,
                          [weak = weak_from_this()] {
                              if (const auto self = weak.lock()) self->end_invalid_uses();
                          });
}

void TokenWatch::end_invalid_uses() {
    is_waiting_ = false;
    std::map<std::string, bool> is_valid;
    for (Use& use : std::exchange(uses_, {})) {
        const auto request = use.request.lock();
        const auto stream = use.stream.lock();
        if (!stream && !(request && *request)) continue;
        const auto [known, is_new] = is_valid.try_emplace(use.token);
        if (is_new) known->second = verify_access_token(node_, use.token).has_value();
        if (known->second) {
            uses_.push_back(std::move(use));
        } else if (stream) {
            stream->close();
        } else {
            std::exchange(*request, {})(refusal_);
        }
    }
    await_change();
}

}  // namespace shoal::host
