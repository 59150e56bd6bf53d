// The files of the web page. CMake generates the definition (ui/CMakeLists.txt).
#pragma once

#include <span>
#include <string_view>

namespace shoal::ui {

struct Asset {
    std::string_view name{};
    std::string_view digest{};
    std::string_view gzip{};  // the compressed content
};

[[nodiscard]] std::span<const Asset> assets();

}  // namespace shoal::ui
