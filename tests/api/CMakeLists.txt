shoal_tests(api EXTERN json DEPENDS shoal::api)
if(TARGET api_tests)
    # job_json_test holds the tables of docs/reference/api.md against the program's.
    target_compile_definitions(api_tests PRIVATE SHOAL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
