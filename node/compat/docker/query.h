// One request to the Docker API: its parameters, its filters, and the forms of its response.
#pragma once

#include "node/compat/docker/snapshot.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::docker {

class Feeds;

// An object must have all labels of the filter `label`, and one value of each other filter.
class Filters {
public:
    // `known` has the names that the request takes, separated by spaces.
    [[nodiscard]] static Result<Filters> parse(const std::string& text, std::string_view known);

    [[nodiscard]] bool has(const std::string& name) const { return values_.contains(name); }

    template <class Matches>
    [[nodiscard]] bool accept_if(const std::string& name, const Matches& matches) const {
        const auto found = values_.find(name);
        return found == values_.end() || std::ranges::any_of(found->second, matches);
    }

    [[nodiscard]] bool accept(const std::string& name, std::string_view value) const;
    [[nodiscard]] bool accept_prefix(const std::string& name, std::string_view value) const;
    // Takes the whole name, or the beginning of the ID.
    [[nodiscard]] bool accept_object(const std::string& filter, std::string_view name,
                                     std::string_view id) const;
    // Takes a part of the value, which ^ and $ tie to its ends.
    [[nodiscard]] bool accept_part(const std::string& name, std::string_view value) const;
    [[nodiscard]] bool accept_labels(const Labels& labels, const std::string& name = "label") const;

private:
    std::map<std::string, std::vector<std::string>> values_;
};

// It lives as long as the function of its route runs.
struct Query {
    const Scope& scope;
    const http::Request& request;
    std::string name;  // of the object in the path
    Filters filters;
    std::shared_ptr<const Snapshot> snapshot;
    WallTime now;
    Feeds& feeds;
    Respond respond;

    [[nodiscard]] std::string text(const std::string& parameter) const;
    [[nodiscard]] bool flag(const std::string& parameter, bool otherwise = false) const;
    // Reads seconds since 1970 with a fraction. It returns nothing for none, and for 0.
    [[nodiscard]] Result<std::optional<WallTime>> time(const std::string& parameter) const;

    void reply(const nlohmann::json& body) const;
    void refuse(int status, const std::string& message) const;

    // Finds the object that `name` means: by a name, or else by the beginning of its ID. Of several
    // with that name, the first counts. Without one it responds with an error and returns null.
    template <class Object, class HasName, class IdOf>
    [[nodiscard]] const Object* find(const char* kind, const std::vector<const Object*>& all,
                                     const HasName& has_name, const IdOf& id_of) const {
        std::vector<const Object*> by_id;
        for (const Object* one : all) {
            if (has_name(*one)) return one;
            if (id_of(*one).starts_with(name)) by_id.push_back(one);
        }
        if (by_id.size() == 1) return by_id.front();
        refuse_name(kind, by_id.size());
        return nullptr;
    }

    void refuse_name(const char* kind, std::size_t matches) const;
};

[[nodiscard]] std::string to_json_text(const nlohmann::json& value);
[[nodiscard]] http::Response error_response(int status, const std::string& message);

[[nodiscard]] inline const char* protocol_name(job::Protocol protocol) {
    return protocol == job::Protocol::Udp ? "udp" : "tcp";
}

// RFC 3339 with nine digits after the seconds. An unknown time is the zero of Go.
[[nodiscard]] std::string docker_time(WallTime time);

}  // namespace shoal::host::docker
