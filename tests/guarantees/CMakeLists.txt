# All but the test of the checker need root.
set(python ${Python3_EXECUTABLE} -B)
set(lab ${PROJECT_SOURCE_DIR}/scripts/lab)

# Each test has its own directory for logs, because tests with the same seed can run at the same time.
function(add_chaos_test name)
    add_test(NAME guarantees.${name}
        COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/chaos.py --logs ${CMAKE_CURRENT_BINARY_DIR}/${name} ${ARGN})
endfunction()

add_test(NAME guarantees.checker COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/test_checker.py)
set_tests_properties(guarantees.checker PROPERTIES LABELS house TIMEOUT 60)

add_test(NAME guarantees.disk COMMAND ${python} ${lab}/world.py ${python} ${CMAKE_CURRENT_SOURCE_DIR}/test_disk.py)
# The actions are named, so that a new kind of action does not change these tests.
add_chaos_test(two_nodes --seed 7 --play rename,move,lose-disk,restore)
add_chaos_test(three_nodes --seed 17 --play label,blackout,empty-mount-point,power-cut-in-move)
add_chaos_test(full_nodes --seed 7 --play fill-nodes,move,change-priorities,drain,empty-nodes)
add_chaos_test(teams --seed 1 --teams --play take-alias,take-host,take-port,take-image)
add_chaos_test(images --seed 1 --images --play release,pull)
set_tests_properties(guarantees.disk guarantees.two_nodes guarantees.three_nodes guarantees.full_nodes guarantees.teams
    guarantees.images PROPERTIES LABELS containerd TIMEOUT 900
    ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>;PYTHONPATH=${lab}")
