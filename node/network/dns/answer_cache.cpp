#include "node/network/dns/answer_cache.h"

#include <algorithm>

namespace shoal::host::dns {
namespace {

constexpr std::size_t kIdSize = 2;
constexpr std::size_t kCachedQueryMax = 128;  // bytes
constexpr std::size_t kCachedAnswersMax = 512;

}  // namespace

std::optional<Bytes> AnswerCache::answer(const Known& known, const Asked& asked) {
    const auto size = asked.bytes.size();
    if (asked.by_tcp || size < kIdSize || size > kCachedQueryMax) return dns::answer(known, asked);
    auto key = to_text(asked.bytes.subspan(kIdSize));
    for (auto [one, end] = answers_.equal_range(key); one != end; ++one) {
        if (one->second.near != asked.near) continue;
        Bytes out = one->second.answer;
        std::copy_n(asked.bytes.begin(), kIdSize, out.begin());
        return out;
    }
    bool is_constant = false;
    auto out = dns::answer(known, asked, &is_constant);
    if (!is_constant) return out;
    if (answers_.size() == kCachedAnswersMax) clear();
    answers_.emplace(std::move(key), Cached{asked.near, *out});
    return out;
}

}  // namespace shoal::host::dns
