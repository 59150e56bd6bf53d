// The warnings in the status. Each stays until its cause is gone or, if nothing tells that, for
// some time after it was last seen.
#pragma once

#include "node/base/time.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host {

class Warnings {
public:
    // Replaces an earlier warning about the same thing.
    void set(const std::string& about, const std::string& text, Instant until = kNever) {
        all_[about] = {text, until};
    }

    // False if there was no warning about it.
    bool erase(const std::string& about) { return all_.erase(about) > 0; }

    [[nodiscard]] std::vector<std::string> at(Instant now) const {
        std::vector<std::string> out;
        for (const auto& [about, one] : all_) {
            if (now < one.until) out.push_back(one.text);
        }
        return out;
    }

private:
    struct Warning {
        std::string text{};
        Instant until = kNever;
    };

    std::map<std::string, Warning> all_;  // by what they are about
};

}  // namespace shoal::host
