#include "node/containerd/common/holds.h"

#include <algorithm>

namespace shoal::host::ctrd {
namespace {

// Adds the value to the list. Dropping the result makes the entry expire, and opens the gate.
template <class Value>
std::shared_ptr<Value> enlist(std::vector<std::weak_ptr<Value>>& list, Value value,
                              const std::shared_ptr<Gate>& changed) {
    const auto owner = std::make_shared<Value>(std::move(value));
    std::shared_ptr<Value> out{owner.get(), [owner, changed](Value*) { changed->open(); }};
    std::erase_if(list, [](const auto& entry) { return entry.expired(); });
    list.push_back(out);
    return out;
}

}  // namespace

Awaitable<std::shared_ptr<void>> Holds::enter(placement::ContainerId id, Work work) {
    while (is_held(id, work)) {
        co_await changed_->wait();
    }
    co_return enlist(entered_, id, changed_);
}

std::shared_ptr<Holds::Hold> Holds::add(const Runtime::Selector& selects) {
    return enlist(holds_, Hold{selects}, changed_);
}

bool Holds::is_taken(const placement::ContainerId& id) const {
    const auto is_it = [&](const auto& entry) { return !entry.expired() && *entry.lock() == id; };
    return is_held(id, Work::Other) || std::any_of(entered_.begin(), entered_.end(), is_it);
}

bool Holds::is_held(const placement::ContainerId& id, Work work) const {
    return std::any_of(holds_.begin(), holds_.end(), [&](const auto& entry) {
        const auto hold = entry.lock();
        return hold && (hold->granted || work == Work::HealthCheck) && hold->selects(id);
    });
}

}  // namespace shoal::host::ctrd
