// `extends`: a service that is another one, of this file or of another, and what it says itself.
#pragma once

#include "node/compose/loader/documents.h"

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::compose {

// The services of one file. Its variables are resolved and its paths lead from where all do.
class Extending {
public:
    Extending(Documents& documents, const Variables& variables, Problems& problems)
        : documents_(documents), variables_(variables), problems_(problems) {}

    // Each service becomes what it extends, and is not said to extend any more.
    void resolve(Value& root);

private:
    // A service: the path of its file, empty for the one that is resolved, and its name.
    using Place = std::pair<std::string, std::string>;

    struct Base {
        Place place{};
        Mark mark{};  // where it is named
    };

    std::optional<Value> whole(const Place& place, Mark asked);
    std::optional<Value> own(const Place& place, Mark asked);
    std::optional<Base> base_of(const Place& place, const Value& extends);
    const Value* services_of(const std::string& path, Mark asked);
    [[nodiscard]] std::string shown_way(const Place& end) const;

    Documents& documents_;
    const Variables& variables_;
    Problems& problems_;
    std::map<std::string, std::optional<Value>> services_{};  // by the path of their file
    std::map<Place, std::optional<Value>> done_{};
    std::vector<Place> way_{};  // from one service to what it extends
};

}  // namespace shoal::compose
