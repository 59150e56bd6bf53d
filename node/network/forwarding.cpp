#include "node/network/forwarding.h"

#include "node/network/netlink/files.h"

#include <utility>

namespace shoal::network {
namespace {

constexpr const char* kSwitch = "/proc/sys/net/ipv4/ip_forward";
constexpr const char* kClosed = "closed\n";
constexpr const char* kOpen = "open\n";

}  // namespace

// On a host with the older iptables, forwarding stays open for all: programs there accept their
// packets in a table that nft does not see, and a policy set here would drop these packets all the
// same.
Forwarding::Forwarding(Firewall& firewall, std::string memory, bool for_all)
    : firewall_(firewall),
      memory_(std::move(memory)),
      wanted_(for_all || has_legacy_filter() ? State::Open : State::Closed) {
    const auto known = read_file(memory_);
    if (known) now_ = *known == kClosed ? State::Closed : State::Open;
    firewall_.keep_policy(closed());
}

Result<std::string> Forwarding::ensure() {
    const auto value = read_file(kSwitch);
    if (!value) return fail(value.error());
    const bool on = !value->starts_with('0');
    if (on && (now_ == State::Theirs || now_ == wanted_)) return std::string{};
    // First close, then remember, then switch on: so the host never forwards for everybody, and
    // after a crash the node knows that it was its own doing.
    const bool close = wanted_ == State::Closed;
    if (close || closed()) {
        if (auto set = firewall_.set_policy(close); !set) return fail(set.error());
    }
    if (auto kept = replace_file(memory_, close ? kClosed : kOpen); !kept) {
        return fail(kept.error());
    }
    now_ = wanted_;
    if (on) return std::string{};
    if (auto set = overwrite(kSwitch, "1"); !set) return fail(set.error());
    return std::string{"net.ipv4.ip_forward was 0"};
}

}  // namespace shoal::network
