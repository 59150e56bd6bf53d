shoal_tests(cli RECURSE DEPENDS shoal::cli)
if(TARGET cli_tests)
    # compose_test reads the files of tests/fixtures/compose.
    target_compile_definitions(cli_tests PRIVATE SHOAL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
