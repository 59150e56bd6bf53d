# Real binaries. One CTest test per file; each starts and kills its own agents.
if(NOT TARGET shoal OR NOT TARGET shoal-sim)
    return()
endif()
# Preloaded into an agent, so they must not need the runtime of a sanitizer.
foreach(library day_later kill_at_step)
    add_library(${library} MODULE ${library}.cpp)
    target_compile_options(${library} PRIVATE -fno-sanitize=all)
    target_link_options(${library} PRIVATE -fno-sanitize=all)
    add_dependencies(shoal-sim ${library})
endforeach()
file(GLOB_RECURSE tests CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test_*.py)
foreach(file IN LISTS tests)
    get_filename_component(name ${file} NAME_WE)
    string(REGEX REPLACE "^test_" "" name ${name})
    add_test(NAME process.${name} COMMAND ${Python3_EXECUTABLE} ${file})
    set_tests_properties(process.${name} PROPERTIES LABELS process TIMEOUT 600
        ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>;SHOAL_SIM=$<TARGET_FILE:shoal-sim>;SHOAL_DAY_LATER=$<TARGET_FILE:day_later>;SHOAL_KILL_AT_STEP=$<TARGET_FILE:kill_at_step>;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}:${PROJECT_SOURCE_DIR}/tests/registry;PYTHONDONTWRITEBYTECODE=1")
endforeach()
set_tests_properties(process.said_once PROPERTIES LABELS deep)
# `./dev test` runs these, so they must need neither root nor a package outside the set `test`.
set_tests_properties(process.api_files process.cluster process.work PROPERTIES LABELS "process;quick")
# restic spends half a second of processor time on each call, and these start beside the other long tests.
set_tests_properties(process.backups process.backup_catalog PROPERTIES TIMEOUT 1200)
