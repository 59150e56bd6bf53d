# Real binaries. One CTest test per file; each starts and kills its own agents.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(NOT TARGET shoal OR NOT TARGET shoal-sim)
    return()
endif()
# Preloaded into an agent, so it must not need the runtime of a sanitizer.
add_library(day_later MODULE day_later.cpp)
target_compile_options(day_later PRIVATE -fno-sanitize=all)
target_link_options(day_later PRIVATE -fno-sanitize=all)
add_dependencies(shoal-sim day_later)
file(GLOB tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test_*.py)
foreach(file IN LISTS tests)
    get_filename_component(name ${file} NAME_WE)
    string(REGEX REPLACE "^test_" "" name ${name})
    add_test(NAME process.${name} COMMAND ${Python3_EXECUTABLE} ${file})
    set_tests_properties(process.${name} PROPERTIES LABELS process TIMEOUT 600
        ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>;SHOAL_SIM=$<TARGET_FILE:shoal-sim>;SHOAL_DAY_LATER=$<TARGET_FILE:day_later>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/registry;PYTHONDONTWRITEBYTECODE=1")
endforeach()
