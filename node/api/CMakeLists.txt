# What the two ends of the API share (docs/reference/api.md).
shoal_library(api EXTERN json FOLDERS fields UNITS "."
    DEPENDS shoal::job shoal::base nlohmann_json::nlohmann_json)
# Its `json` is another type than its neighbours'.
set_source_files_properties(job_writer.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# One source compiles the tables of all structs in endpoints/ (fields/table.h).
file(GLOB headers CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} endpoints/*.h)
list(PREPEND headers cmake/libraries/json.h node/api/fields/definitions.h)
list(JOIN headers "\"\n#include \"" headers)
file(CONFIGURE OUTPUT tables.cpp CONTENT "#include \"@headers@\"\n" @ONLY)
target_sources(shoal_api PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/tables.cpp)
