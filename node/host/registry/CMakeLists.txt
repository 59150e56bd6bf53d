# Registries of images: a library of its own, the only one of the host that knows libcurl.
find_package(nlohmann_json REQUIRED)
find_path(SHOAL_TOML_INCLUDE toml++/toml.h REQUIRED)

shoal_library(registry TOGETHER DEPENDS shoal::base shoal::api shoal::job shoal::version external::sodium
    nlohmann_json::nlohmann_json
    PRECOMPILE <nlohmann/json.hpp>)
# The host pulls images with this library, so this one cannot link the host: what both need is in here.
set(shared http/text.cpp images/blob_file.cpp oci/health.cpp oci/image.cpp)
set(SHOAL_IN_REGISTRY ${shared} PARENT_SCOPE)
list(TRANSFORM shared PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/../)
target_sources(shoal_registry PRIVATE ${shared})
target_include_directories(shoal_registry SYSTEM PRIVATE ${SHOAL_TOML_INCLUDE})
target_link_libraries(shoal_registry PRIVATE CURL::libcurl OpenSSL::Crypto)
shoal_sanitized_objects(registry)
