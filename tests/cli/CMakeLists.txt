shoal_tests(cli EXTERN json RECURSE UNITS "(deploy|data|images)/" ".*" DEPENDS shoal::cli source_tree)
if(TARGET cli_tests)
    # A program of their own would cost more to compile than these tests.
    target_sources(cli_tests PRIVATE ${PROJECT_SOURCE_DIR}/tests/os/process_test.cpp)
    set(os_tests Descriptor.*:MemoryFile.*:Process.*)
    add_test(NAME os.unit COMMAND cli_tests --gtest_brief=1 --gtest_filter=${os_tests})
    set_tests_properties(os.unit PROPERTIES LABELS unit TIMEOUT 900)
    set_tests_properties(cli.unit PROPERTIES ENVIRONMENT GTEST_FILTER=-${os_tests})
endif()
