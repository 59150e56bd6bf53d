// The constants that the probe of ports (port_probe.h) shares with the rules that answer it.
#pragma once

#include "node/network/rules/ipv4.h"

#include <cstdint>

namespace shoal::network {

inline constexpr const char* kProbeLink = "shoal-probe";
inline constexpr Ipv4 kProbeSource{0xC0000008};  // 192.0.0.8, which no host has (RFC 7600)

// The source port of a probe says whether the host itself or a container serves the probed port.
inline constexpr std::uint16_t kProbeOfHostPort = 61'001;
inline constexpr std::uint16_t kProbeOfSharedPort = 61'002;

}  // namespace shoal::network
