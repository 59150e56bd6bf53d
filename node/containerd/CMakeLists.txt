# containerd: the only library that knows gRPC. Linked by the program and by its own tests, so that
# everything else of the host builds, is fuzzed and runs under the thread sanitizer without it.
include(${PROJECT_SOURCE_DIR}/cmake/containerd_protos.cmake)
shoal_containerd_protos(shoal_containerd_api)

shoal_library(containerd EXTERN fmt json FOLDERS client common images mounts exec names
    UNITS "(common|images|mounts)/" "(exec|names)/|[^/]*$"
    DEPENDS shoal::host shoal::network
    PRECOMPILE <asio/io_context.hpp> <asio/post.hpp> <filesystem> <nlohmann/json.hpp>)
# g++ inlines the `operator delete` of asio's coroutine frames but not their `operator new`, and takes that for a mismatch.
target_compile_options(shoal_containerd PUBLIC $<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>)
# Debian 12's asio does not detect the standard coroutines of clang.
target_compile_definitions(shoal_containerd PUBLIC ASIO_HAS_CO_AWAIT=1)
target_link_libraries(shoal_containerd PRIVATE shoal_containerd_api external::archive CURL::libcurl)

# What runs beside or inside containers: static, because it runs among files nobody knows, and never
# instrumented, because a sanitizer cannot be. The library carries their bytes (helper_files.cpp).
foreach(helper init log)
    add_executable(shoal_${helper} helpers/${helper}.cpp)
    set_target_properties(shoal_${helper} PROPERTIES OUTPUT_NAME shoal-${helper}
        RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
    target_link_libraries(shoal_${helper} PRIVATE shoal_flags)
    target_compile_options(shoal_${helper} PRIVATE -Os -g0 -fno-sanitize=all)
    target_link_options(shoal_${helper} PRIVATE -static -s -fno-sanitize=all)
    add_dependencies(shoal_containerd shoal_${helper})
    list(APPEND helpers ${CMAKE_CURRENT_BINARY_DIR}/shoal-${helper})
endforeach()
set_source_files_properties(helper_files.cpp PROPERTIES OBJECT_DEPENDS "${helpers}"
    COMPILE_DEFINITIONS "SHOAL_HELPERS=\"${CMAKE_CURRENT_BINARY_DIR}\"")
shoal_sanitized_objects(containerd)
