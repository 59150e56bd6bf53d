// A service that shoal did not start: somebody registered it with a node, which checks it and says
// so to all others in its log, under "service/ID".
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::catalog {

enum class Health : std::uint8_t { Passing = 0, Warning = 1, Critical = 2 };

[[nodiscard]] constexpr bool valid(Health health) {
    return health <= Health::Critical;
}

// A word that only newer nodes know.
[[nodiscard]] constexpr Health if_unknown(Health /*health*/) {
    return Health::Critical;
}

// How its node finds out whether it is well.
struct Check {
    enum class Kind : std::uint8_t {
        None = 0,  // it is taken for well
        Ttl = 1,   // it has to say so itself
        Http = 2,
        Tcp = 3,
    };

    Kind kind = Kind::None;
    std::string target{};             // a URL, or ADDRESS:PORT; of Ttl what its client calls it
    std::uint32_t every_ms = 10'000;  // between two looks, or between two words of its own
    std::uint32_t timeout_ms = 5'000;
    std::uint32_t drop_after_ms = 0;  // it is forgotten when it was critical for so long; 0: 3 days
    std::vector<std::string> headers{};  // of Http: "Name: value"
    bool insecure = false;               // of Http: any certificate will do
    friend bool operator==(const Check&, const Check&) = default;

    [[nodiscard]] friend constexpr bool valid(Kind one) { return one <= Kind::Tcp; }

    [[nodiscard]] friend constexpr Kind if_unknown(Kind /*kind*/) { return Kind::None; }
};

auto fields(Is<Check> auto& v) {
    return std::tie(v.kind, v.target, v.every_ms, v.timeout_ms, v.drop_after_ms, v.headers,
                    v.insecure);
}

struct Registration {
    std::string id{};  // unique on its node
    std::string name{};
    std::string address{};
    std::uint16_t port = 0;
    std::vector<std::string> tags{};
    std::map<std::string, std::string> labels{};
    std::uint32_t weight = 1;
    Check check{};
    Health health = Health::Critical;
    std::string output{};      // what the check said when that last changed
    WallTime since{};          // in this health
    bool maintenance = false;  // somebody wants it to get nothing new
    std::uint32_t moves = 0;   // how often another node has taken it over
    std::vector<Check> more_checks{};
    friend bool operator==(const Registration&, const Registration&) = default;

    [[nodiscard]] bool is_well() const { return health != Health::Critical && !maintenance; }

    // `check`, which may be of no kind, and then the others.
    [[nodiscard]] std::vector<Check> checks() const;
    // In the place of one of that kind and target, if there is one.
    void add(Check one);
};

auto fields(Is<Registration> auto& v) {
    return std::tie(v.id, v.name, v.address, v.port, v.tags, v.labels, v.weight, v.check, v.health,
                    v.output, v.since, v.maintenance, v.moves, v.more_checks);
}

[[nodiscard]] Bytes encode_registration(const Registration& registration);
[[nodiscard]] Result<Registration> decode_registration(ByteView bytes);

inline constexpr std::size_t kServiceNameMax = 255;
inline constexpr std::size_t kOutputMax = 1024;
inline constexpr std::size_t kChecksMax = 8;
inline constexpr std::uint32_t kCheckEveryLeast = 1'000;
inline constexpr std::uint32_t kCheckTimeoutMost = 60'000;

// Malformed or TooLarge: says which member, and what would be valid.
[[nodiscard]] Result<void> validate(const Registration& registration);

}  // namespace shoal::catalog
