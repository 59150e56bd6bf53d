// The warnings in the status. Each stays until its cause is gone or, if nothing tells that, for
// some time after it was last seen.
#pragma once

#include "node/api/warning.h"
#include "node/base/time.h"

#include <map>
#include <string>

namespace shoal::host {

class Warnings {
public:
    // Replaces an earlier warning about the same thing.
    void set(const std::string& about, const api::Warning& warning, Instant until = kNever) {
        all_[about] = {warning, until};
    }

    // False if there was no warning about it.
    bool erase(const std::string& about) { return all_.erase(about) > 0; }

    [[nodiscard]] api::Warnings at(Instant now) const {
        api::Warnings out;
        for (const auto& [about, one] : all_) {
            if (now < one.until) out.push_back(one.warning);
        }
        return out;
    }

private:
    struct Entry {
        api::Warning warning{};
        Instant until = kNever;
    };

    std::map<std::string, Entry> all_;  // by what they are about
};

}  // namespace shoal::host
