// Why a member counts as gone, for people: who accused it, what each witness found.
#pragma once

#include "membership/claim.h"
#include "node/base/standing.h"
#include "node/host/core/sight.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

struct Vote {
    std::string witness{};
    membership::Reach found = membership::Reach::Silent;
};

struct Verdict {
    std::string accuser{};
    std::vector<Vote> votes{};  // none against a suspect
};

// The witnesses of a member when too few of them can be heard to certify that it is gone.
struct Jury {
    std::vector<std::string> witnesses{};
    std::vector<std::string> away{};  // of these
    std::size_t needed = 0;           // 0: so few members have no witnesses
};

[[nodiscard]] constexpr std::string_view to_string(membership::Reach reach) {
    switch (reach) {
        case membership::Reach::Answered:
            return "answered";
        case membership::Reach::Refused:
            return "refused";
        case membership::Reach::Silent:
            return "silent";
    }
    return "unknown";
}

// "accused by n1, silent to n3 and n4, refused n5"
[[nodiscard]] std::string to_sentence(const Verdict& verdict);

// Why the member has its standing; empty for one that is alive.
[[nodiscard]] std::string detail_of(Standing standing, const std::optional<Verdict>& verdict,
                                    const std::optional<Jury>& jury = {});

// Why this node does not talk to the member; empty if it does, or if the member has left.
[[nodiscard]] std::string exclusion_detail(const Sight& sight, const membership::Member& member);

// Who accuses the member, and the votes of its witnesses; nothing if nobody does.
[[nodiscard]] std::optional<Verdict> verdict_of(const Sight& sight,
                                                const membership::Member& member);

// Why the member has its standing; empty for one that is alive. Looks at the whole roster, so do
// not call it for every member.
[[nodiscard]] std::string detail_of(const Sight& sight, const membership::Member& member);

}  // namespace shoal::host
