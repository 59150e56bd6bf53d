# Compose files: text in, a project out (README.md).
find_package(valijson REQUIRED)
shoal_library(compose EXTERN json COLD FOLDERS yaml loader fields labels UNITS ".*/"
    DEPENDS shoal::api shoal::job shoal::base nlohmann_json::nlohmann_json valijson external::yaml)

# The schema becomes part of the program, in pieces that any compiler takes for a literal.
set(schema ${CMAKE_CURRENT_SOURCE_DIR}/specification/compose-spec.json)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${schema})
file(READ ${schema} text)
string(LENGTH "${text}" size)
set(pieces "")
foreach(offset RANGE 0 ${size} 16000)
    string(SUBSTRING "${text}" ${offset} 16000 piece)
    string(APPEND pieces "    R\"schema(${piece})schema\",\n")
endforeach()
file(CONFIGURE OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/schema_text.cpp CONTENT [[
// Made by CMake from node/compose/specification/compose-spec.json.
#include "node/compose/loader/schema.h"

#include <array>
#include <string>

namespace shoal::compose {

std::string_view schema_text() {
    static constexpr auto kPieces = std::to_array<std::string_view>({
@pieces@    });
    static const std::string text = [] {
        std::string out;
        for (const auto piece : kPieces) {
            out += piece;
        }
        return out;
    }();
    return text;
}

}  // namespace shoal::compose
]] @ONLY)
target_sources(shoal_compose PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/schema_text.cpp)
