// Reads the fields of a JSON object that a client sent, and knows which of them nobody has read.
// Names match in any case, and with or without underscores. A null counts as a missing field.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host {

class FieldReader {
public:
    // `error` gets the first thing that is wrong, also in nested objects. It and `object` must
    // outlive the reader. `path` begins each message.
    FieldReader(const nlohmann::json& object, std::string& error, std::string path = "");

    [[nodiscard]] const nlohmann::json& value(std::string_view name);
    [[nodiscard]] std::string text(std::string_view name);
    [[nodiscard]] bool flag(std::string_view name);
    [[nodiscard]] std::uint32_t number(std::string_view name, std::uint32_t max,
                                       std::uint32_t otherwise = 0);
    [[nodiscard]] std::vector<std::string> texts(std::string_view name);
    [[nodiscard]] std::map<std::string, std::string> text_map(std::string_view name);
    [[nodiscard]] FieldReader nested(std::string_view name);

    // The names of the object as the client wrote them.
    [[nodiscard]] std::vector<std::string> names() const;

    // Accepts fields that have no effect.
    void skip(std::initializer_list<std::string_view> names);
    void refuse(std::string_view name, std::string_view why);
    // Refuses those of the fields that have more than a zero value.
    void refuse_set(std::initializer_list<std::string_view> names, std::string_view why);

    // The fields that nobody has read, and that have more than a zero value.
    [[nodiscard]] std::vector<std::string> unread() const;
    void refuse_unread();

private:
    const nlohmann::json& object_;
    std::string& error_;
    std::string path_;
    std::set<std::string> read_;
};

// The object that a registration keeps as text; an empty one if the text is none.
[[nodiscard]] nlohmann::json stored_fields(const std::string& text);

}  // namespace shoal::host
