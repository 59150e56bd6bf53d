# Against a real containerd that each test starts for itself, in a world of its own: see
# scripts/lab/world.py. Needs root; without it the tests fail, they do not pass over in silence.
set(world ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/lab/world.py)
set(image ${CMAKE_CURRENT_BINARY_DIR}/busybox.tar)
set(saved ${CMAKE_CURRENT_BINARY_DIR}/busybox-saved.tar)
add_custom_command(OUTPUT ${image} ${saved}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/make_image.py ${image} ${saved}
    DEPENDS make_image.py COMMENT "an image out of busybox" VERBATIM)
add_custom_target(containerd_test_image DEPENDS ${image} ${saved})

shoal_tests(containerd EXTERN json LABEL containerd RUNNER ${world} DEPENDS shoal::containerd)
add_dependencies(containerd_tests containerd_test_image)
target_sources(containerd_tests PRIVATE private_containerd.cpp fake_containerd.cpp)
target_link_libraries(containerd_tests PRIVATE external::grpc)
# Runs inside of an image that holds nothing else: static, and not instrumented.
add_executable(containerd_udp_echo udp_echo.cpp)
target_link_libraries(containerd_udp_echo PRIVATE shoal_flags)
target_compile_options(containerd_udp_echo PRIVATE -Os -g0 -fno-sanitize=all)
target_link_options(containerd_udp_echo PRIVATE -static -s -fno-sanitize=all)
add_dependencies(containerd_tests containerd_udp_echo)
target_compile_definitions(containerd_tests PRIVATE SHOAL_TEST_IMAGE="${image}" SHOAL_TEST_SAVED_IMAGE="${saved}")

# The playground, the demo, interrupted, and the isolation of runs are looked at from outside of any world. The
# last two take minutes, and so do the stacks, failover and operations: `./dev test deep demo stacks operations`.
foreach(name addresses agent bad_cases bridge builds callers canaries causes configs copy database_copies dns01 dns01_outages docker_29 docker_guard docker_import docker_import_outages docker_socket entrances exec failover fixtures flows forward gateway guide_backup guide_ci guide_gateway guide_jobs guide_nodes guide_releases guide_secrets guide_standbys guide_two_machines guide_volumes habits hanging hooks host_paths image_ageing image_routes images kubernetes logs maintenance memory name_server names nat networks no_memory_controller numbers operations output passed_pulls platforms pods ports probes projects_apart provider_examples pulls real_operations registrations registrations_upgrade registries releases revocation rfc2136 runs scratch servers services shares shutdown specification stable_addresses stacks standby standby_outages swarm tunnel tunnel_changes tutorial volume_recovery volumes vpn play demo isolation)
    set(command ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
    if(NOT name MATCHES "demo|isolation|play")
        list(PREPEND command ${world})
    endif()
    add_test(NAME containerd.${name} COMMAND ${command})
    set(label containerd)
    if(name MATCHES "demo|isolation|stacks|failover|kubernetes|operations|outages|docker_import|provider_examples|^nat$|vpn")
        set(label deep)
    endif()
    set_tests_properties(containerd.${name} PROPERTIES LABELS ${label} TIMEOUT 600 ENVIRONMENT
        "SHOAL=$<TARGET_FILE:shoal>;SHOAL_SOURCE_DIR=${PROJECT_SOURCE_DIR};SHOAL_DAY_LATER=$<TARGET_FILE:day_later>;SHOAL_TEST_UDP_ECHO=$<TARGET_FILE:containerd_udp_echo>;SHOAL_TEST_IMAGE=${image};SHOAL_TEST_SAVED_IMAGE=${saved};SHOAL_CONTAINERD_TESTS=$<TARGET_FILE:containerd_tests>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/process:${PROJECT_SOURCE_DIR}/scripts/lab:${PROJECT_SOURCE_DIR}/scripts/demo:${PROJECT_SOURCE_DIR}/tests/images:${PROJECT_SOURCE_DIR}/tests/registry;PYTHONDONTWRITEBYTECODE=1")
endforeach()

add_test(NAME containerd.web_page COMMAND ${PROJECT_SOURCE_DIR}/dev play 3 -- node ${PROJECT_SOURCE_DIR}/ui/tests/journey.mjs)
set_tests_properties(containerd.web_page PROPERTIES LABELS containerd TIMEOUT 600 RUN_SERIAL TRUE
    ENVIRONMENT SHOAL=$<TARGET_FILE:shoal>)
add_test(NAME containerd.web_outage COMMAND ${PROJECT_SOURCE_DIR}/dev play 3 -- node ${PROJECT_SOURCE_DIR}/ui/tests/outage.mjs)
add_test(NAME containerd.web_release COMMAND ${PROJECT_SOURCE_DIR}/dev play 1 -- node ${PROJECT_SOURCE_DIR}/ui/tests/release.mjs)
set_tests_properties(containerd.web_outage containerd.web_release PROPERTIES LABELS containerd TIMEOUT 600 ENVIRONMENT SHOAL=$<TARGET_FILE:shoal>)
# The gate does not follow `./dev`, so it must be told which script these run.
set_tests_properties(containerd.web_page containerd.web_outage containerd.web_release
    PROPERTIES REQUIRED_FILES ${PROJECT_SOURCE_DIR}/scripts/play/play.py)

# Alone: no request may fail that a host with time for it would answer.
set_tests_properties(containerd.flows containerd.gateway containerd.maintenance containerd.operations containerd.real_operations
    PROPERTIES RUN_SERIAL TRUE)

# Made once for all clones, with root and the network, which a world has not.
add_test(NAME containerd.server_images
    COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/images/real_images.py)
set_tests_properties(containerd.server_images PROPERTIES LABELS containerd TIMEOUT 1800 FIXTURES_SETUP server_images
    ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
set_tests_properties(containerd.servers containerd.stacks containerd.failover containerd.play containerd.pulls
    containerd.kubernetes containerd.real_operations PROPERTIES FIXTURES_REQUIRED server_images)
set_tests_properties(containerd.stacks containerd.kubernetes containerd.real_operations PROPERTIES TIMEOUT 900)

add_test(NAME containerd.many_database_copies
    COMMAND ${world} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_database_copies.py)
get_test_property(containerd.database_copies ENVIRONMENT environment)
set_tests_properties(containerd.many_database_copies PROPERTIES LABELS deep TIMEOUT 900
    ENVIRONMENT "${environment};SHOAL_TEST_COPIES=25")
set_tests_properties(containerd.database_copies containerd.many_database_copies
    PROPERTIES FIXTURES_REQUIRED server_images)
set_tests_properties(containerd.docker_import_outages PROPERTIES FIXTURES_REQUIRED server_images)

# The gate runs one case of the deep part `import`.
add_test(NAME containerd.docker_takeover
    COMMAND ${world} ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_docker_import.py -k moves_in_and_back)
set_tests_properties(containerd.docker_takeover PROPERTIES LABELS containerd TIMEOUT 600 ENVIRONMENT "${environment}")
