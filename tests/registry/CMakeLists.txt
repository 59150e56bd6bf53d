# What only computes, and the client against real and false registries on loopback.
shoal_tests(registry EXTERN json DEPENDS shoal::registry)

# The client, one command a line: the tests in Python have it pull from servers of theirs.
add_executable(registry_client client.cpp)
target_link_libraries(registry_client PRIVATE shoal::registry nlohmann_json::nlohmann_json)
add_dependencies(test_programs registry_client)

foreach(name debian logins hostile mirrors)
    add_test(NAME registry.${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
    set_tests_properties(registry.${name} PROPERTIES LABELS process TIMEOUT 600 ENVIRONMENT
        "SHOAL_REGISTRY_CLIENT=$<TARGET_FILE:registry_client>;PYTHONDONTWRITEBYTECODE=1")
endforeach()
