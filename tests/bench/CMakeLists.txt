# What `./dev bench` measures with. ctest runs one short round of each,
# so that they stay true.
add_executable(bare_start bare_start.cpp)
target_link_libraries(bare_start PRIVATE shoal::containerd)
target_compile_options(bare_start PRIVATE $<$<CONFIG:Release>:-O2>) # as the agent that it is compared with
add_dependencies(bare_start containerd_test_image)
add_dependencies(test_programs bare_start)

add_test(NAME bench.first_light COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/first_light.py --smoke)
set_tests_properties(bench.first_light PROPERTIES LABELS containerd TIMEOUT 600 ENVIRONMENT
    "SHOAL=$<TARGET_FILE:shoal>;SHOAL_BARE_START=$<TARGET_FILE:bare_start>;PYTHONDONTWRITEBYTECODE=1")

add_test(NAME bench.images COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/images.py --smoke)
add_test(NAME bench.network COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/network.py --smoke)
set_tests_properties(bench.images bench.network PROPERTIES LABELS containerd TIMEOUT 600 ENVIRONMENT
    "SHOAL=$<TARGET_FILE:shoal>;PYTHONDONTWRITEBYTECODE=1")

# Outside of a world: what it says of traffic is everybody's, the rest holds.
add_test(NAME bench.membership COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/membership_rounds.py
    --quick --shoal-only --nodes 5 --idle 1)
add_test(NAME bench.revocation COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/membership_rounds.py
    --quick --revocation --nodes 4 --idle 1)
set_tests_properties(bench.membership bench.revocation PROPERTIES LABELS process TIMEOUT 600 ENVIRONMENT
    "SHOAL=$<TARGET_FILE:shoal>;PYTHONDONTWRITEBYTECODE=1")

add_test(NAME bench.repeat COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_repeat.py)
set_tests_properties(bench.repeat PROPERTIES LABELS house TIMEOUT 60)
