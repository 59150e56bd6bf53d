#include "node/host/router/feature.h"

#include <algorithm>
#include <utility>

namespace shoal::host {

Features::Features(Node& node, std::vector<std::unique_ptr<Feature>> all)
    : node_(node), all_(std::move(all)) {
    for (const auto& feature : all_) {
        table_.add(feature->routes());
    }
    const auto begin_all = [this](Member& member) {
        for (const auto& feature : all_) {
            feature->begin(member);
        }
    };
    const auto end_all = [this] {
        std::for_each(all_.rbegin(), all_.rend(), [](const auto& feature) { feature->end(); });
    };
    node_.observe({.begin = begin_all, .end = end_all});
}

Features::~Features() {
    node_.observe({});
}

api::Warnings Features::warnings(const Member& member) const {
    auto out = member.warnings();
    for (const auto& feature : all_) {
        append(out, feature->warnings(member));
    }
    return out;
}

}  // namespace shoal::host
