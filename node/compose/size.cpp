#include "node/compose/size.h"

#include "node/api/limits.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace shoal::compose {
namespace {

struct Part {
    std::string name{};
    std::size_t size = 0;
};

std::size_t size_of(const std::vector<std::string>& words) {
    std::size_t out = 0;
    for (const auto& word : words) {
        out += word.size();
    }
    return out;
}

// The parts of a job that can be long, with their sizes. The content of files is stored outside a
// job that it does not fit into.
std::vector<Part> parts_of(const job::Template& container) {
    std::vector<Part> out = {{"entrypoint", size_of(container.entrypoint)},
                             {"command", size_of(container.command)}};
    for (const auto& [name, value] : container.environment) {
        out.push_back({"variable " + shown(name), name.size() + value.size()});
    }
    for (const auto& [name, value] : container.labels) {
        out.push_back({"label " + shown(name), name.size() + value.size()});
    }
    for (const auto& file : container.files) {
        out.push_back({"file " + shown(file.target), file.target.size()});
    }
    return out;
}

std::string in_kib(std::size_t bytes) {
    return std::to_string((bytes + 1023) / 1024) + " KiB";
}

}  // namespace

void check_size(const Service& service, Problems& problems) {
    const auto& container = service.job.container;
    const auto who = "services." + service.name + ": ";
    const auto count = std::max(container.environment.size(), container.labels.size());
    if (count > api::kJobItemsMax) {
        problems.add(service.mark, who + std::to_string(count) + " variables or labels; at most " +
                                       std::to_string(api::kJobItemsMax) + " fit into a job");
    }
    if (const auto fault = job::size_fault_of(container.files); !fault.empty()) {
        problems.add(service.mark, who + fault);
    }
    const auto parts = parts_of(container);
    std::size_t total = 0;
    for (const auto& part : parts) {
        total += part.size;
    }
    if (total <= api::kJobTextMax) return;
    const auto largest = std::max_element(
        parts.begin(), parts.end(), [](const Part& a, const Part& b) { return a.size < b.size; });
    problems.add(service.mark, who + in_kib(total) + " of text; at most " +
                                   in_kib(api::kJobTextMax) + " fit into a job; the longest is " +
                                   largest->name + " with " + in_kib(largest->size) +
                                   "; move large values into the image or a volume");
}

}  // namespace shoal::compose
