// Questions of DNS and their answers as bytes. Nothing above this knows ldns.
#pragma once

#include "node/base/bytes.h"
#include "node/catalog/zone.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host::dns {

struct Known {
    catalog::Zone zone{};
    std::string domain{};  // all below it is ours, whether it is there or not
};

// What one asker finds under short names: "web", for one in the project shop.
struct Near {
    catalog::Zone zone{};
    std::string project{};   // web.shop.DOMAIN is the same to it
    bool walled_in = false;  // nothing is asked elsewhere for it: a name can carry secrets out
};

struct Asked {
    ByteView bytes{};
    bool by_tcp = false;
    std::uint64_t draw = 0;      // decides which of many come first
    const Near* near = nullptr;  // null: the asker is in no project
};

// Nothing: it is no question, and gets no answer. An answer without bytes: others know more of
// that name.
[[nodiscard]] std::optional<Bytes> answer(const Known& known, const Asked& asked);

// What others are asked then: the same, or where the host is that a service has registered.
[[nodiscard]] Bytes question_for_others(const Known& known, const Asked& asked);

// The answer, once others have given theirs; that is empty if none of them did.
[[nodiscard]] Bytes answer_with(const Known& known, const Asked& asked, Bytes of_others);

// That the servers which know more do not answer.
[[nodiscard]] Bytes failure(ByteView question);

}  // namespace shoal::host::dns
