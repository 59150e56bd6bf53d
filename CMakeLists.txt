cmake_minimum_required(VERSION 4.4)
# A release, or X.Y.90 on the way from X.Y to the next. cmake/version.cmake derives the version of a build from it.
project(shoal VERSION 0.5.90 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

include(cmake/flags.cmake)
include(cmake/libraries.cmake)
include(cmake/targets.cmake)
include(cmake/sanitized_agent.cmake)

# In dependency order; each folder's CMakeLists.txt names the one library it builds and all that
# library may link.
foreach(folder node/base node/os node/job membership store placement trust node/agent node/catalog node/gateway node/access chaos chaos/crowd node/api node/compose node/manifests ui node/network node/images/registry node/volumes/copier node node/containerd cli)
    add_subdirectory(${folder})
endforeach()

enable_testing()
if(SHOAL_TESTS)
    add_subdirectory(tests)
endif()

# Optimised and without instruments: what people are to install.
if(TARGET shoal AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT SHOAL_FUZZ)
    include(cmake/package.cmake)
endif()
