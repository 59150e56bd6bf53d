#include "node/images/registry/tokens.h"

#include "node/images/registry/token_request.h"
#include "node/runtime/oci/image.h"

#include <utility>

namespace shoal::host::registry {
namespace {

constexpr std::size_t kSlotsMax = 256;
constexpr std::chrono::hours kPasswordLasts{1};

// The key under which a token is kept: server, repository and a digest of the login, so that no
// password is in it.
std::string key_of(const Visit& visit) {
    auto out = visit.endpoint.url() + " " + visit.image.repository;
    if (const auto& login = visit.login) {
        out +=
            " " + oci::sha256(login->user + "\n" + login->password + "\n" + login->identity_token);
    }
    return out;
}

Outcome<Token> answer(Transfer& transfer, const Visit& visit, const Challenge& challenge) {
    if (challenge.scheme == "basic") return Token{"Basic " + basic(*visit.login), kPasswordLasts};
    auto token = ask_for_token(transfer, visit, challenge);
    if (token) token->value.insert(0, "Bearer ");
    return token;
}

}  // namespace

std::shared_ptr<Tokens::Slot> Tokens::slot_of(const Visit& visit) {
    const auto key = key_of(visit);
    if (slots_.size() >= kSlotsMax && !slots_.contains(key)) {
        std::erase_if(slots_, [](const auto& slot) { return !slot.second->is_good(); });
        if (slots_.size() >= kSlotsMax) slots_.clear();  // Who holds one keeps it.
    }
    auto& slot = slots_[key];
    if (!slot) slot = std::make_shared<Slot>();
    return slot;
}

std::string Tokens::known(const Visit& visit) {
    const std::scoped_lock lock{mutex_};
    const auto found = slots_.find(key_of(visit));
    return found != slots_.end() && found->second->is_good() ? found->second->value : std::string{};
}

Outcome<std::string> Tokens::get(Transfer& transfer, const Visit& visit, const Challenge& challenge,
                                 const std::string& refused) {
    constexpr std::chrono::milliseconds kAskEvery{500};
    std::unique_lock lock{mutex_};
    const auto slot = slot_of(visit);
    while (slot->busy) {
        changed_.wait_for(lock, kAskEvery);
        lock.unlock();
        if (!visit.wanted()) return trouble(Why::Ended, "cancelled");
        lock.lock();
    }
    if (slot->is_good() && slot->value != refused) return slot->value;
    slot->busy = true;
    lock.unlock();
    const auto asked = Clock::now();
    auto token = answer(transfer, visit, challenge);
    lock.lock();
    slot->busy = false;
    slot->value = token ? token->value : std::string{};
    if (token) slot->until = asked + token->lasts;
    changed_.notify_all();
    if (!token) return trouble(std::move(token.error()));
    return slot->value;
}

}  // namespace shoal::host::registry
