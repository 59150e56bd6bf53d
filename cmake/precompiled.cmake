# Precompiled headers. Parsing the standard library alone takes a sixth of the time of a large unoptimised unit.
option(SHOAL_SHARED_HEADERS "Precompile the libraries' headers once for all units (needs clang, unoptimised)" OFF)

set(SHOAL_STANDARD_HEADERS algorithm chrono functional map memory optional set sstream string tuple variant vector)

# shoal_precompile(TARGET HEADER..): a precompiled header for one target, with g++. With clang, it would contain the path
# of the clone, so clones could not share the compiler cache.
function(shoal_precompile target)
    if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        return()
    endif()
    list(TRANSFORM SHOAL_STANDARD_HEADERS REPLACE ".+" "<\\0>" OUTPUT_VARIABLE standard)
    target_precompile_headers(${target} PRIVATE ${standard} ${ARGN})
    # Without it the compiler cache does not see what a source came from.
    target_compile_options(${target} PRIVATE -fpch-preprocess)
    # After a change of a comment, ccache's preprocessor mode would return the old precompiled header,
    # in which `#pragma once` does not recognise the changed file. Its depend mode compares the files.
    # cached_compile.sh uses that mode for the header alone, because it finds no unit of another clone.
    if(SHOAL_CCACHE AND ARGN MATCHES "<(membership|placement|node)/")
        set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER
            "env;SHOAL_OWN_HEADERS=1;${CMAKE_CXX_COMPILER_LAUNCHER}")
    endif()
endfunction()

# shoal_shared_headers(NAME HEADER.. DEFINE MACRO..): a precompiled header of clang for any target. It reads no file of
# the clone, so all clones can use the one in the compiler cache. They must, because its bytes differ each time that it is
# compiled. A target's own macros have no effect on these headers, so DEFINE must list all that they read.
function(shoal_shared_headers name)
    cmake_parse_arguments(ARG "" "" DEFINE ${ARGN})
    set(file ${PROJECT_BINARY_DIR}/${name}.pch)
    list(TRANSFORM ARG_UNPARSED_ARGUMENTS PREPEND "-include;" OUTPUT_VARIABLE includes)
    list(TRANSFORM ARG_DEFINE PREPEND -D)
    separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_DEBUG}")
    add_custom_command(OUTPUT ${file} DEPFILE ${name}.d DEPENDS ${CMAKE_CXX_COMPILER} VERBATIM
        COMMAND ${CMAKE_CXX_COMPILER_LAUNCHER} ${CMAKE_CXX_COMPILER} ${flags} -std=c++${CMAKE_CXX_STANDARD}
            ${ARG_DEFINE} ${includes} -fpch-instantiate-templates -Xclang -fno-pch-timestamp
            -MD -MF ${name}.d -x c++-header -c /dev/null -o ${name}.pch)
    add_custom_target(${name}_headers DEPENDS ${file})
endfunction()

# shoal_use_shared_headers(TARGET SOURCE)
function(shoal_use_shared_headers target source)
    set(name library)
    if(target MATCHES "_tests$")
        set(name test)
    endif()
    set(file ${PROJECT_BINARY_DIR}/${name}.pch)
    add_dependencies(${target} ${name}_headers)
    set_property(SOURCE ${source} APPEND PROPERTY OBJECT_DEPENDS ${file})
    set_property(SOURCE ${source} APPEND PROPERTY COMPILE_OPTIONS -include-pch ${file})
endfunction()

if(SHOAL_SHARED_HEADERS)
    set(headers ${SHOAL_STANDARD_HEADERS} deque expected filesystem fstream future ranges span
        fmt/format.h nlohmann/json.hpp)
    shoal_shared_headers(library ${headers} DEFINE ${SHOAL_MONOTONIC_WAITS})
    shoal_shared_headers(test ${headers} gmock/gmock.h gtest/gtest.h DEFINE ${SHOAL_MONOTONIC_WAITS} GTEST_HAS_PTHREAD=1)
endif()
