// Builds the indented lines of one section of HAProxy's configuration.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace shoal::gateway {

class Lines {
public:
    // Appends one line that consists of these texts and numbers.
    void add(const auto&... parts) {
        text_ += "    ";
        (append(parts), ...);
        text_ += '\n';
    }

    void request(const auto&... parts) { add("http-request ", parts...); }

    // Adds a rule that responds with one line of text. `condition` may be empty.
    void refuse(std::uint32_t status, std::string_view text, const auto&... condition) {
        request("return status ", status, " content-type text/plain string \"", text, "\\n\" ",
                condition...);
    }

    void section(std::string_view title) { text_.append("\n").append(title).append("\n"); }

    [[nodiscard]] const std::string& text() const { return text_; }

private:
    void append(std::string_view text) { text_ += text; }

    void append(std::uint64_t number) { text_ += std::to_string(number); }

    std::string text_;
};

}  // namespace shoal::gateway
