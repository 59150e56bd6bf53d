// Questions of DNS and their answers as bytes. Nothing above this knows ldns.
#pragma once

#include "node/base/bytes.h"
#include "node/catalog/zone_index.h"
#include "node/network/dns/near.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host::dns {

struct Known {
    catalog::ZoneIndex zone{};
    std::string domain{};     // all below it is ours, whether it is there or not
    std::string node{};       // the name of this one, which is the zone's name server
    bool has_cluster = true;  // false: the zone is unknown, so no name is reported as missing
};

struct Asked {
    ByteView bytes{};
    bool by_tcp = false;
    std::uint64_t draw = 0;      // decides which of many come first
    const Near* near = nullptr;  // null: the asker is no container
};

// Nothing: it is no question, and gets no answer. An answer without bytes: others know more of
// that name. `is_constant` is set for an answer with bytes that does not depend on the draw.
[[nodiscard]] std::optional<Bytes> answer(const Known& known, const Asked& asked,
                                          bool* is_constant = nullptr);

// What the upstream servers are asked then.
struct Forward {
    Bytes question{};
    std::string host{};  // if set, they are asked for this host, which a service has registered
    // The name is probably a service that does not exist: it has no dot, or is below "consul".
    bool is_unlikely = false;
};

[[nodiscard]] Forward forward_of(const Known& known, const Asked& asked);

// The answer, once the upstream servers have given theirs; that is empty if none of them did.
[[nodiscard]] Bytes answer_with(const Known& known, const Asked& asked, const Forward& forward,
                                Bytes upstream);

enum class Failure : std::uint8_t { Server = 2, Refused = 5 };

[[nodiscard]] Bytes failure(ByteView question, Failure code);

}  // namespace shoal::host::dns
