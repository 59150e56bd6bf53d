// shoal-mutants: the simulator proves itself. Each seeded bug of node/base/mutant.h is switched on
// alone and must be caught by one of the invariants that are there for it, within so many seeds;
// with none switched on the same seeds must pass.
//
// Each seed runs in a process of its own, so that a bug that trips a check inside a machine is seen
// as what it is.
//
//     shoal-mutants [BUG | --share K/N]      one bug, or every N-th of them from the K-th on
#include "chaos/apart.h"
#include "chaos/planted_bugs.h"
#include "chaos/run.h"

#include <array>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>

namespace {

using namespace shoal;
using namespace shoal::chaos;

constexpr std::uint64_t kSeeds = 200;
// Of these, so many go on with everyday use when no bug is switched on: it takes longer than all
// else, and its bugs are caught in the first seeds.
constexpr std::uint64_t kEverydaySeeds = 20;

// What the seed ended with: "" for nothing wrong, an invariant's name, or "check" for an abort.
std::string outcome(const PlantedBug& one, std::uint64_t seed) {
    using Name = std::array<char, 64>;
    const auto name = apart([&] {
        if (std::freopen("/dev/null", "w", stderr) == nullptr) _exit(3);
        active_mutant = one.mutant;
        const RunOptions options{.nodes = one.nodes, .seed = seed, .everyday = one.everyday};
        const auto violation =
            one.scenario != nullptr ? one.scenario->run({.seed = seed}) : run(options).violation;
        Name out{};
        if (!violation) return out;
        violation->invariant.copy(out.data(), out.size() - 1);
        if (!one.expects(violation->invariant)) {
            std::printf("%s: %s\n", out.data(), violation->what.c_str());
        }
        return out;
    });
    return name ? name->data() : "check";
}

bool is_caught(const PlantedBug& one) {
    for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
        const std::string name = outcome(one, seed);
        if (name.empty()) continue;
        // A scenario that fails by itself proves nothing. is_clean() checks the general run.
        if (one.scenario != nullptr && !outcome({.scenario = one.scenario}, seed).empty()) {
            std::printf("%-24s FAILS WITHOUT A BUG: ./dev sim --scenario %s --seed %llu\n",
                        one.name, one.scenario->name, static_cast<unsigned long long>(seed));
            return false;
        }
        const bool by_right = one.expects(name);
        std::printf("%-24s %s by %s in seed %llu\n", one.name,
                    by_right ? "caught" : "CAUGHT BY ANOTHER,", name.c_str(),
                    static_cast<unsigned long long>(seed));
        return by_right;
    }
    std::printf("%-24s SURVIVED %llu seeds\n", one.name, static_cast<unsigned long long>(kSeeds));
    return false;
}

// Several processes may have a share each of what there is to try.
struct Share {
    std::uint64_t first = 1;
    std::uint64_t of = 1;
};

std::optional<Share> parse_share(std::string_view text) {
    const auto slash = text.find('/');
    if (slash == std::string_view::npos) return std::nullopt;
    const auto number = [](std::string_view digits) {
        std::uint64_t value = 0;
        const auto [end, error] =
            std::from_chars(digits.data(), digits.data() + digits.size(), value);
        return error == std::errc{} && end == digits.data() + digits.size() ? value : 0;
    };
    const Share share{number(text.substr(0, slash)), number(text.substr(slash + 1))};
    if (share.first == 0 || share.first > share.of) return std::nullopt;
    return share;
}

bool is_clean(const Share& share) {
    for (std::uint64_t seed = share.first; seed <= kSeeds; seed += share.of) {
        std::string name = outcome({}, seed);
        if (name.empty() && seed <= kEverydaySeeds) name = outcome({.everyday = true}, seed);
        if (name.empty()) continue;
        std::printf("%-24s %s violated in seed %llu\n", "(no bug)", name.c_str(),
                    static_cast<unsigned long long>(seed));
        return false;
    }
    const auto passed = (kSeeds - share.first) / share.of + 1;
    std::printf("%-24s passes %llu seeds\n", "(no bug)", static_cast<unsigned long long>(passed));
    return true;
}

}  // namespace

int main(int argc, char** argv) {
    std::string only = argc > 1 ? argv[1] : "";
    Share share;
    if (only == "--share") {
        const auto wanted = parse_share(argc > 2 ? argv[2] : "");
        if (!wanted) {
            std::fprintf(stderr, "--share takes K/N, such as 2/3: the second of three\n");
            return 2;
        }
        share = *wanted;
        only.clear();
    }
    std::size_t caught = 0;
    std::size_t tried = 0;
    bool fine = !only.empty() || is_clean(share);
    for (std::size_t i = 0; i < planted_bugs().size(); ++i) {
        const PlantedBug& one = planted_bugs()[i];
        if (only.empty() ? i % share.of + 1 != share.first : only != one.name) continue;
        if (one.operator_case != nullptr) continue;
        ++tried;
        if (is_caught(one)) {
            ++caught;
        } else {
            fine = false;
        }
    }
    if (tried == 0) {
        std::fprintf(stderr,
                     "no seeded bug is called '%s', or './dev sim operator --cases' checks it\n",
                     only.c_str());
        return 2;
    }
    std::printf("mutants: %zu of %zu caught\n", caught, tried);
    return fine ? 0 : 1;
}
