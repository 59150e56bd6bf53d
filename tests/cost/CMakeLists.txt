# Counts instructions with callgrind, which cannot run a program that has sanitizers.
if(NOT TARGET shoal OR CMAKE_CXX_FLAGS MATCHES "-fsanitize")
    return()
endif()
add_executable(idle_minute idle_minute.cpp)
target_link_libraries(idle_minute PRIVATE shoal::chaos)
add_executable(one_change one_change.cpp)
target_link_libraries(one_change PRIVATE shoal::host shoal::network)
add_dependencies(test_programs idle_minute one_change)
add_test(NAME cost.counts COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_counts.py)
# Unlike most tests, it computes all the time.
set_tests_properties(cost.counts PROPERTIES LABELS cost TIMEOUT 2400 PROCESSORS 2
    ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>;SHOAL_IDLE_MINUTE=$<TARGET_FILE:idle_minute>;SHOAL_ONE_CHANGE=$<TARGET_FILE:one_change>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/process;SHOAL_TEST_DEADLINE=300;PYTHONDONTWRITEBYTECODE=1")

# It reads the statistics of the allocator, which a sanitizer replaces.
add_dependencies(test_programs shoal-year)
add_test(NAME cost.weeks COMMAND shoal-year --days 24 --keep-deletions 2)
set_tests_properties(cost.weeks PROPERTIES LABELS cost TIMEOUT 900)
