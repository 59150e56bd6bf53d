// Every server that may have an image is asked in turn, and all again if what failed may pass.
#pragma once

#include "node/images/registry/conversation.h"
#include "node/images/registry/lately.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host::registry {

struct Errand {
    const Place& image;
    const Asking& asking;
    std::string kind{};  // what is asked for: registries limit one and not the other
    int rounds_max = 1;  // without getting any further
    std::function<Outcome<void>(Conversation&)> ask{};
    std::function<std::uint64_t()> bytes = [] { return std::uint64_t{0}; };  // there by now
};

// What is kept from one errand to the next, shared by threads.
struct Memory {
    Settings settings{};
    Transfer transfer{};
    Tokens tokens{};
    Lately lately{};
};

class Rounds {
public:
    Rounds(Memory& memory, const Errand& errand, std::vector<Endpoint> endpoints)
        : memory_(memory), errand_(errand), endpoints_(std::move(endpoints)) {}

    [[nodiscard]] Result<void> run();

private:
    // Servers that failed lately come last, so they cost nothing if another one answers.
    void sort();
    Outcome<void> ask(const Endpoint& endpoint);
    void collect(std::size_t endpoint, Trouble trouble);
    void remember(const Visit& visit, const Trouble& trouble);
    [[nodiscard]] std::string busy_key(const Visit& visit) const;
    // The pause before the next round; nothing if there is no further round.
    std::optional<std::chrono::milliseconds> pause();
    bool wait(std::chrono::milliseconds time) const;
    [[nodiscard]] Error sum() const;
    // The sum, and the command that helps.
    [[nodiscard]] Error final_error() const;

    Memory& memory_;
    const Errand& errand_;
    std::vector<Endpoint> endpoints_;
    std::vector<Trouble> troubles_{};  // of this round
    int rounds_ = 0;
    std::uint64_t bytes_ = 0;
    std::chrono::milliseconds waited_{0};
};

}  // namespace shoal::host::registry
