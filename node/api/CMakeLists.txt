# What the two ends of the API share (docs/reference/api.md).
shoal_library(api EXTERN json FOLDERS responses UNITS "."
    DEPENDS shoal::job shoal::base nlohmann_json::nlohmann_json)
# Its `json` is another type than its neighbours'.
set_source_files_properties(job_writer.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
