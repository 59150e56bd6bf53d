// A zone that consists of parts, so that a change costs as much as its part and not the whole.
#pragma once

#include "node/catalog/zone.h"

#include <cstddef>
#include <map>
#include <memory>
#include <string>

namespace shoal::catalog {

// The keys of the parts with registered services begin with this, and so follow all others. Anybody
// with a service token chooses their names, so such a part counts only where it is the first.
inline constexpr const char* kRegisteredPart = "~";

class ZoneIndex {
public:
    // An empty part removes the key.
    void replace(const std::string& key, Zone part);

    // Returns null if no part has the name. Where several have records for it, these are joined in
    // the order of their keys. The pointer is valid until the next replace().
    [[nodiscard]] const Records* find(const std::string& name) const;

private:
    struct Entry {
        std::size_t parts = 0;                           // that have the name
        std::map<std::string, const Records*> filled{};  // by key: those with records for it
        std::unique_ptr<Records> joined{};               // only if there are several

        void join();
    };

    std::map<std::string, Zone> parts_;
    std::map<std::string, Entry> entries_;
    Records no_records_;
};

}  // namespace shoal::catalog
