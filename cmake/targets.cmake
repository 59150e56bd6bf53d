# What nearly every source includes, compiled once a library: a third of g++'s time. The other compiler
# goes without, so that a source which forgets an include is found.
function(shoal_precompile target)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
        target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <functional> <map> <memory> <optional>
            <set> <sstream> <string> <tuple> <variant> <vector> ${ARGN})
        # Without it the compiler cache does not see what a source came from.
        target_compile_options(${target} PRIVATE -fpch-preprocess)
        # After a change of a comment, ccache's preprocessor mode would return the old precompiled header,
        # in which `#pragma once` does not recognise the changed file. Its depend mode compares the files.
        if(SHOAL_CCACHE AND ARGN MATCHES "<(membership|placement|node)/")
            set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER
                "env;CCACHE_DEPEND=1;CCACHE_NAMESPACE=depend;${CMAKE_CXX_COMPILER_LAUNCHER}")
        endif()
    endif()
endfunction()

# Most of g++'s time goes into headers, so neighbours in a folder are compiled in one go: half the time.
# Where a group ends follows from the names alone, so a new file changes its own group and no other. The
# presets `clang` and `tidy` take each source by itself, which finds what one of them only borrowed from another.
function(shoal_together target)
    if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT SHOAL_FUZZ)
        return()
    endif()
    set(group "")
    set(size 0)
    foreach(source IN LISTS ARGN)
        file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR} ${source})
        string(MD5 hash ${name})
        string(SUBSTRING ${hash} 0 6 hash)
        math(EXPR ends "0x${hash} % 10")
        if(size EQUAL 0 OR size EQUAL 12 OR ends EQUAL 0)
            string(MAKE_C_IDENTIFIER ${name} group)
            set(size 0)
        endif()
        set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${group})
        math(EXPR size "${size} + 1")
    endforeach()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
    # It takes the sources of a group for headers.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()

# shoal_library(NAME [DEPENDS ...] [PRECOMPILE ...]): all .cpp files directly in this folder become
# shoal::NAME. FOLDERS: also all below these. PRECOMPILE: more headers that most of them include. TOGETHER: see
# above. COLD: it runs once for a command, so optimising it fully would cost minutes and save nothing noticeable.
function(shoal_library name)
    cmake_parse_arguments(ARG "COLD;TOGETHER" "" "DEPENDS;EXCLUDE;FOLDERS;PRECOMPILE" ${ARGN})
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
    foreach(folder IN LISTS ARG_FOLDERS)
        file(GLOB_RECURSE more CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
        list(APPEND sources ${more})
    endforeach()
    foreach(file IN LISTS ARG_EXCLUDE)
        list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    endforeach()
    add_library(shoal_${name} STATIC ${sources})
    add_library(shoal::${name} ALIAS shoal_${name})
    target_link_libraries(shoal_${name} PUBLIC shoal_flags ${ARG_DEPENDS})
    shoal_precompile(shoal_${name} ${ARG_PRECOMPILE})
    # The other libraries have planted bugs, which replace single sources; no sanitized build has those.
    if(ARG_TOGETHER OR CMAKE_CXX_FLAGS MATCHES "-fsanitize=")
        shoal_together(shoal_${name} ${sources})
    endif()
    # Only the simulator needs the speed, and optimising instrumented code takes most of the time.
    if(ARG_TOGETHER AND SHOAL_FUZZ)
        target_compile_options(shoal_${name} PRIVATE -O0)
    elseif(ARG_COLD)
        target_compile_options(shoal_${name} PRIVATE $<$<CONFIG:Release>:-O1>)
    endif()
endfunction()

# Everything ctest runs is behind one target: a test program that was not built has no labels, so
# `ctest -L unit` would pass over it in silence.
add_custom_target(test_programs)
add_custom_target(fuzzers)

# shoal_tests(NAME [LABEL unit] [RUNNER ...] [DEPENDS ...]): all *_test.cpp of this folder become
# NAME_tests: one test of ctest for a program of unit tests, one a case for others. RUNNER: words of a
# command that runs each case in some surroundings. RECURSE: the folders below are included.
function(shoal_tests name)
    cmake_parse_arguments(ARG "RECURSE" "LABEL" "DEPENDS;RUNNER" ${ARGN})
    set(glob GLOB)
    if(ARG_RECURSE)
        set(glob GLOB_RECURSE)
    endif()
    file(${glob} sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_test.cpp)
    if(NOT sources)
        return()
    endif()
    if(NOT ARG_LABEL)
        set(ARG_LABEL unit)
    endif()
    add_executable(${name}_tests ${sources})
    add_dependencies(test_programs ${name}_tests)
    target_link_libraries(${name}_tests PRIVATE ${ARG_DEPENDS} GTest::gmock GTest::gtest_main)
    shoal_precompile(${name}_tests <gmock/gmock.h> <gtest/gtest.h>)
    shoal_together(${name}_tests ${sources})
    if(ARG_RUNNER)
        set_target_properties(${name}_tests PROPERTIES CROSSCOMPILING_EMULATOR "${ARG_RUNNER}")
    endif()
    if(ARG_RUNNER OR NOT ARG_LABEL STREQUAL "unit")
        gtest_discover_tests(${name}_tests TEST_PREFIX ${name}. DISCOVERY_TIMEOUT 60
            PROPERTIES LABELS ${ARG_LABEL} TIMEOUT 600)
    else()
        # A process for each of 1,500 cases would take longer than the cases.
        add_test(NAME ${name}.unit COMMAND ${name}_tests --gtest_brief=1)
        set_tests_properties(${name}.unit PROPERTIES LABELS unit TIMEOUT 900)
    endif()
endfunction()

# shoal_fuzzer(NAME SOURCE [DEPENDS ...]): a libFuzzer target, only in the fuzz preset.
function(shoal_fuzzer name source)
    if(NOT SHOAL_FUZZ)
        return()
    endif()
    cmake_parse_arguments(ARG "" "" "DEPENDS" ${ARGN})
    add_executable(${name} ${source})
    target_link_libraries(${name} PRIVATE ${ARG_DEPENDS})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers ${name})
endfunction()
