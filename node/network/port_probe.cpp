#include "node/network/port_probe.h"

#include "node/network/netlink/files.h"
#include "node/network/netlink/links.h"
#include "node/network/netlink/routes.h"
#include "node/network/rules/probe_link.h"
#include "node/network/rules/segments.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <fcntl.h>
#include <iterator>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <string_view>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>

namespace shoal::network {
namespace {

// No port is shared under this number, so its probe is reset before the chains of other programs.
// It is sent last. Its answer shows that the probes work, and that the kernel has handled them.
constexpr std::uint16_t kControlPort = 0;
constexpr std::chrono::milliseconds kProbePatience{500};

Result<os::Descriptor> open_probe_link() {
    os::Descriptor out{::open("/dev/net/tun", O_RDWR | O_CLOEXEC | O_NONBLOCK)};
    ifreq request{};
    std::string_view{kProbeLink}.copy(request.ifr_name, IFNAMSIZ - 1);
    request.ifr_flags = IFF_TUN | IFF_NO_PI;
    if (!out.open() || ::ioctl(out.get(), TUNSETIFF, &request) != 0) {
        return fail(system_error(std::string{"creating the TUN link "} + kProbeLink, errno));
    }
    return out;
}

}  // namespace

Result<std::set<std::uint16_t>> PortProbe::closed_ports(const ProbedPorts& ports) {
    const auto before = std::exchange(unanswered_, {});
    if (!std::exchange(is_working_, false)) {
        if (const auto ready = set_up_link(); !ready) return fail(ready.error());
    }
    auto now = unanswered(ports);
    if (!now) return now;
    is_working_ = true;
    unanswered_ = std::move(*now);
    std::set<std::uint16_t> out;
    std::ranges::set_intersection(before, unanswered_, std::inserter(out, out.end()));
    return out;
}

// It also repairs a link that another program has changed or removed.
Result<void> PortProbe::set_up_link() {
    auto kernel = Netlink::routing();
    if (!kernel) return fail(kernel.error());
    auto link = find_link(*kernel, kProbeLink);
    if (link && (!*link || !link_.open())) {
        auto opened = open_probe_link();
        if (!opened) return fail(opened.error());
        link_ = std::move(*opened);
        link = find_link(*kernel, kProbeLink);
    }
    if (!link) return fail(link.error());
    const int index = link->value_or(Link{}).index;
    if (auto up = set_up(*kernel, index); !up) return up;
    return add_route(*kernel, {masked(kProbeSource, 32), index}).transform([](bool /*is_new*/) {});
}

Result<std::set<std::uint16_t>> PortProbe::unanswered(const ProbedPorts& ports) {
    ++round_;
    std::set<std::uint16_t> waiting;
    bool is_sent = true;
    const auto send = [&](std::uint16_t source, std::uint16_t port) {
        const auto packet = segment({kProbeSource, source}, {ports.address, port}, SegmentFlag::Syn,
                                    std::uint32_t{round_} << 16U | port);
        is_sent = is_sent && ::write(link_.get(), packet.data(), packet.size()) > 0;
        waiting.insert(port);
    };
    for (const auto port : ports.of_host) {
        send(kProbeOfHostPort, port);
    }
    for (const auto port : ports.shared) {
        send(kProbeOfSharedPort, port);
    }
    send(kProbeOfSharedPort, kControlPort);
    if (!is_sent) return fail(system_error(std::string{"writing to "} + kProbeLink, errno));
    await_answers(waiting);
    if (!waiting.contains(kControlPort)) return waiting;
    return fail(Errc::TimedOut, "the host does not answer at " + to_string(ports.address) +
                                    " on the link " + kProbeLink);
}

void PortProbe::await_answers(std::set<std::uint16_t>& waiting) const {
    using std::chrono::steady_clock;
    const auto end = steady_clock::now() + kProbePatience;
    std::array<std::uint8_t, kSegmentBytes> packet{};
    while (!waiting.empty()) {
        const auto size = ::read(link_.get(), packet.data(), packet.size());
        if (size > 0) {
            const auto sequence =
                answered_sequence({packet.data(), static_cast<std::size_t>(size)});
            if (sequence && *sequence >> 16U == round_)
                waiting.erase(static_cast<std::uint16_t>(*sequence));
            continue;
        }
        if (errno != EAGAIN) return;
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - steady_clock::now());
        if (left.count() <= 0) return;
        pollfd readable{link_.get(), POLLIN, 0};
        (void)::poll(&readable, 1, static_cast<int>(left.count()));
    }
}

}  // namespace shoal::network
