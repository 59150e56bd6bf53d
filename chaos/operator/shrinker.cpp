#include "chaos/operator/shrinker.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos::ops {
namespace {

// It takes a sequence and the position of a step, a service or a node.
using Simplification = void (*)(Sequence&, std::size_t);

template <auto List>
void remove_item(Sequence& sequence, std::size_t index) {
    auto& list = sequence.*List;
    list.erase(list.begin() + static_cast<std::ptrdiff_t>(index));
}

template <auto List, auto... Fields>
void reset_fields(Sequence& sequence, std::size_t index) {
    auto& item = (sequence.*List).at(index);
    const std::remove_cvref_t<decltype(item)> plain;
    ((item.*Fields = plain.*Fields), ...);
}

// Drops whatever names something that is gone.
void drop_dangling_names(Sequence& sequence) {
    for (Service& service : sequence.services) {
        if (sequence.find(service.project() + "/" + service.after) == nullptr)
            service.after.clear();
        if (!std::ranges::contains(sequence.nodes, service.node, &Node::name)) service.node.clear();
    }
    std::erase_if(sequence.steps, [&](const Step& step) { return !check_step(sequence, step); });
}

class Shrinker {
public:
    Shrinker(Sequence sequence, const std::function<bool(const Sequence&)>& fails)
        : best_(std::move(sequence)), fails_(fails) {}

    Sequence shrink() {
        constexpr auto kSteps = &Sequence::steps;
        constexpr auto kServices = &Sequence::services;
        constexpr auto kNodes = &Sequence::nodes;
        for (std::size_t before = SIZE_MAX; size() < before;) {
            before = size();
            apply(best_.steps, remove_item<kSteps>, 3);
            apply(best_.services, remove_item<kServices>, 3);
            apply(best_.nodes, remove_item<kNodes>, 3);
        }
        // Options only distract the reader, so they are not worth further seeds.
        apply(best_.nodes, reset_fields<kNodes, &Node::is_older>, 1);
        apply(best_.services, reset_fields<kServices, &Service::hook_seconds>, 1);
        apply(best_.services, reset_fields<kServices, &Service::start_seconds>, 1);
        apply(best_.services, reset_fields<kServices, &Service::after>, 1);
        apply(best_.services, reset_fields<kServices, &Service::priority>, 1);
        apply(best_.services, reset_fields<kServices, &Service::standby>, 1);
        apply(best_.steps, reset_fields<kSteps, &Step::is_detached, &Step::via>, 1);
        apply(best_.steps, reset_fields<kSteps, &Step::with_volumes>, 1);
        apply(best_.steps, reset_fields<kSteps, &Step::phase, &Step::delay_seconds>, 1);
        return std::move(best_);
    }

private:
    [[nodiscard]] std::size_t size() const {
        return best_.steps.size() + best_.services.size() + best_.nodes.size();
    }

    // `list` is a member of the best sequence, so it becomes shorter meanwhile.
    void apply(const auto& list, Simplification simplify, std::uint64_t seeds) {
        for (std::size_t index = list.size(); index-- > 0;) {
            if (index >= list.size()) continue;
            Sequence candidate = best_;
            simplify(candidate, index);
            drop_dangling_names(candidate);
            if (candidate == best_ || candidate.nodes.empty()) continue;
            for (std::uint64_t attempt = 0; attempt < seeds; ++attempt, ++candidate.seed) {
                if (!fails_(candidate)) continue;
                best_ = candidate;
                break;
            }
        }
    }

    Sequence best_;
    const std::function<bool(const Sequence&)>& fails_;
};

}  // namespace

Sequence shrink(Sequence sequence, const std::function<bool(const Sequence&)>& fails) {
    return Shrinker{std::move(sequence), fails}.shrink();
}

}  // namespace shoal::chaos::ops
