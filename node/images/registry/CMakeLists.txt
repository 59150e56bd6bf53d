# Registries of images: a library of its own, which uses libcurl.
find_path(SHOAL_TOML_INCLUDE toml++/toml.h REQUIRED)

shoal_library(registry EXTERN fmt json DEPENDS shoal::adapters)
target_include_directories(shoal_registry SYSTEM PRIVATE ${SHOAL_TOML_INCLUDE})
target_link_libraries(shoal_registry PRIVATE CURL::libcurl OpenSSL::Crypto)
shoal_sanitized_objects(registry)
