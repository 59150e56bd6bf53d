# The rules no compiler knows. A script and a CTest test each; every rule has a planted violation.

# What people run, or what links most of it while the program itself is not there.
set(programs)
foreach(program shoal shoal-sim)
    if(TARGET ${program})
        list(APPEND programs $<TARGET_FILE:${program}>)
        add_dependencies(test_programs ${program})
        add_dependencies(quick_test_programs ${program})
    endif()
endforeach()
if(NOT TARGET shoal AND TARGET host_tests)
    list(APPEND programs $<TARGET_FILE:host_tests>)
endif()
list(JOIN programs ":" programs)
get_property(archives GLOBAL PROPERTY SHOAL_STATIC_LIBRARIES)
list(JOIN archives ":" archives)

# The gate chooses a test by the paths in its environment, so only the tests that read the build get them.
foreach(name rules uniqueness purity licences lint sudo gate toolchain plan reach results package)
    add_test(NAME house.${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
    set_tests_properties(house.${name} PROPERTIES LABELS house TIMEOUT 900 ENVIRONMENT
        "SHOAL_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_property(TEST house.purity house.licences APPEND PROPERTY ENVIRONMENT SHOAL_BINARY_DIR=${PROJECT_BINARY_DIR}
    SHOAL_CXX=${CMAKE_CXX_COMPILER} SHOAL_PROGRAMS=${programs} SHOAL_ARCHIVES=${archives})
# These read every file, so the gate runs them for every change.
set_tests_properties(house.rules house.uniqueness PROPERTIES LABELS "house;tree")
# The limits are those of the program that ships.
if(TARGET shoal AND CMAKE_BUILD_TYPE STREQUAL "Release" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_test(NAME house.build COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_build.py)
    set_tests_properties(house.build PROPERTIES LABELS house TIMEOUT 900 ENVIRONMENT
        "SHOAL_BINARY_DIR=${PROJECT_BINARY_DIR};SHOAL_CXX=${CMAKE_CXX_COMPILER};PYTHONDONTWRITEBYTECODE=1")
endif()
# These need the linters and root, so only the gate runs them.
set_tests_properties(house.lint house.sudo PROPERTIES LABELS gate)
set_tests_properties(house.purity PROPERTIES LABELS "house;purity")
foreach(library base membership store placement trust agent)
    add_dependencies(test_programs shoal_${library})
endforeach()
