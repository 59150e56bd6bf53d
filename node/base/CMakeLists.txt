shoal_library(base)

add_custom_target(shoal_version_source
    COMMAND ${CMAKE_COMMAND} -DRELEASE=${PROJECT_VERSION} -DSOURCE=${PROJECT_SOURCE_DIR}
        -DOUTPUT=${PROJECT_BINARY_DIR} -P ${PROJECT_SOURCE_DIR}/cmake/version.cmake
    BYPRODUCTS ${PROJECT_BINARY_DIR}/version.cpp ${PROJECT_BINARY_DIR}/version.txt
    COMMENT "Checking the version" VERBATIM)
add_library(shoal_version STATIC ${PROJECT_BINARY_DIR}/version.cpp)
add_library(shoal::version ALIAS shoal_version)
target_link_libraries(shoal_version PUBLIC shoal_flags)
