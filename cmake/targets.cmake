include(${CMAKE_CURRENT_LIST_DIR}/precompiled.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/units.cmake)

# The libraries that the simulator runs. Only these have planted bugs.
set(SHOAL_SIMULATED base job membership store placement trust agent catalog)

# shoal_library(NAME [DEPENDS ...] [FOLDERS ...] [EXCLUDE ...] [UNITS ...] [PRECOMPILE ...] [EXTERN ...] [COLD]): all
# .cpp files in this folder and below FOLDERS become shoal::NAME, except those of a subfolder with a CMakeLists.txt.
# For UNITS, PRECOMPILE and EXTERN, see units.cmake.
# COLD: the library runs once for a command, so optimising it fully would cost minutes and save nothing noticeable.
function(shoal_library name)
    cmake_parse_arguments(ARG "COLD" "" "DEPENDS;EXCLUDE;EXTERN;FOLDERS;PRECOMPILE;UNITS" ${ARGN})
    file(GLOB sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
    foreach(folder IN LISTS ARG_FOLDERS)
        file(GLOB_RECURSE more CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
        file(GLOB libraries RELATIVE ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*/CMakeLists.txt)
        foreach(library IN LISTS libraries)
            get_filename_component(library ${library} DIRECTORY)
            list(FILTER more EXCLUDE REGEX "/${library}/")
        endforeach()
        list(APPEND sources ${more})
    endforeach()
    foreach(file IN LISTS ARG_EXCLUDE)
        list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/${file})
    endforeach()
    add_library(shoal_${name} STATIC ${sources})
    add_library(shoal::${name} ALIAS shoal_${name})
    target_link_libraries(shoal_${name} PUBLIC shoal_flags ${ARG_DEPENDS})
    shoal_units(shoal_${name} SOURCES ${sources} UNITS ${ARG_UNITS} PRECOMPILE ${ARG_PRECOMPILE} EXTERN ${ARG_EXTERN})
    # Only the simulator needs the speed, and optimising instrumented code takes most of the time.
    if(SHOAL_FUZZ AND NOT name IN_LIST SHOAL_SIMULATED AND NOT name MATCHES "^(chaos|crowd)$")
        target_compile_options(shoal_${name} PRIVATE -O0)
    elseif(ARG_COLD)
        target_compile_options(shoal_${name} PRIVATE $<$<CONFIG:Release>:-O1>)
    endif()
    if(name IN_LIST SHOAL_SIMULATED)
        shoal_mutated_objects(${name})
    endif()
endfunction()

# shoal_mutated_objects(NAME): the units of shoal::NAME that have a planted bug (node/base/mutant.h), compiled with
# those bugs as shoal_NAME_mutated.
function(shoal_mutated_objects name)
    get_target_property(sources shoal_${name} SOURCES)
    foreach(source IN LISTS sources)
        file(STRINGS ${source} bugs REGEX "SHOAL_MUTANT\\(")
        get_source_file_property(unit ${source} UNITY_GROUP)
        if(bugs)
            list(APPEND mutated_units ${unit})
        endif()
        list(APPEND sources_of_${unit} ${source})
    endforeach()
    if(NOT mutated_units)
        return()
    endif()
    list(REMOVE_DUPLICATES mutated_units)
    set(copy shoal_${name}_mutated)
    add_library(${copy} OBJECT EXCLUDE_FROM_ALL)
    foreach(unit IN LISTS mutated_units)
        target_sources(${copy} PRIVATE ${sources_of_${unit}})
    endforeach()
    target_link_libraries(${copy} PRIVATE shoal_${name})
    target_compile_definitions(${copy} PRIVATE SHOAL_MUTANTS)
    set_target_properties(${copy} PROPERTIES UNITY_BUILD ${SHOAL_UNITY} UNITY_BUILD_MODE GROUP EXPORT_COMPILE_COMMANDS OFF)
endfunction()

# Everything ctest runs is behind one target: a test program that was not built has no labels, so
# `ctest -L unit` would pass over it in silence.
add_custom_target(test_programs)
add_custom_target(quick_test_programs) # the part of them that `./dev test` runs
add_custom_target(fuzzers)

# shoal_tests(NAME [LABEL unit] [RUNNER ...] [DEPENDS ...] [UNITS ...]): all *_test.cpp of this folder become
# NAME_tests: one test of ctest for a program of unit tests, one a case for others. RUNNER: words of a
# command that runs each case in some surroundings. RECURSE: the folders below are included.
function(shoal_tests name)
    cmake_parse_arguments(ARG "RECURSE" "LABEL" "DEPENDS;EXTERN;RUNNER;UNITS" ${ARGN})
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
    shoal_units(${name}_tests SOURCES ${sources} UNITS ${ARG_UNITS} EXTERN ${ARG_EXTERN}
        PRECOMPILE <gmock/gmock.h> <gtest/gtest.h>)
    if(ARG_RUNNER)
        set_target_properties(${name}_tests PROPERTIES TEST_LAUNCHER "${ARG_RUNNER}")
    endif()
    if(ARG_RUNNER OR NOT ARG_LABEL STREQUAL "unit")
        gtest_discover_tests(${name}_tests TEST_PREFIX ${name}. DISCOVERY_TIMEOUT 60
            PROPERTIES LABELS ${ARG_LABEL} TIMEOUT 600)
    else()
        # A process for each of 1,500 cases would take longer than the cases.
        add_test(NAME ${name}.unit COMMAND ${name}_tests --gtest_brief=1)
        set_tests_properties(${name}.unit PROPERTIES LABELS unit TIMEOUT 900)
        add_dependencies(quick_test_programs ${name}_tests)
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
