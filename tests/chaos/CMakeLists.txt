shoal_tests(chaos DEPENDS shoal::chaos)
add_subdirectory(crowd)
add_subdirectory(operator)

# For `./dev test`. The gate's stage `sim` runs many more.
add_test(NAME sim.three_nodes COMMAND shoal-sim --nodes 3 --seeds 2)
add_test(NAME sim.five_nodes COMMAND shoal-sim --nodes 5 --first-seed 3 --seeds 2)
set_tests_properties(sim.three_nodes sim.five_nodes PROPERTIES LABELS quick TIMEOUT 900)
