#include "node/images/registry/lately.h"

namespace shoal::host::registry {

void Lately::note(const std::string& what, std::chrono::seconds lasts) {
    const auto now = Clock::now();
    const std::scoped_lock lock{mutex_};
    std::erase_if(until_, [&](const auto& known) { return known.second <= now; });
    until_[what] = now + lasts;
}

void Lately::forget(const std::string& what) {
    const std::scoped_lock lock{mutex_};
    until_.erase(what);
}

std::chrono::seconds Lately::left(const std::string& what) {
    const std::scoped_lock lock{mutex_};
    const auto found = until_.find(what);
    if (found == until_.end()) return {};
    const auto left = found->second - Clock::now();
    return left.count() > 0 ? std::chrono::ceil<std::chrono::seconds>(left)
                            : std::chrono::seconds{0};
}

}  // namespace shoal::host::registry
