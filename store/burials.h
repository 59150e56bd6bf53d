// Remembers since when each tombstone of this node's own log exists, and which one is the oldest.
#pragma once

#include "node/base/time.h"

#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::store {

class Burials {
public:
    void set(const std::string& key, Instant since) {
        erase(key);
        since_.emplace(key, since);
        by_age_.emplace(since, key);
    }

    void erase(const std::string& key) {
        if (const auto known = since_.extract(key)) by_age_.erase({known.mapped(), key});
    }

    // Returns null if there is none.
    [[nodiscard]] const std::pair<Instant, std::string>* oldest() const {
        return by_age_.empty() ? nullptr : &*by_age_.begin();
    }

private:
    std::map<std::string, Instant> since_;
    std::set<std::pair<Instant, std::string>> by_age_;
};

}  // namespace shoal::store
