# The command line. shoal::cli holds every command but `agent` and speaks to a node through the HTTP
# API alone; the executable `shoal` adds the daemon.
find_package(CLI11 REQUIRED)

shoal_library(cli EXTERN fmt json COLD FOLDERS text client frame data jobs copy images manifests nodes gateway deploy one_off EXCLUDE main.cpp agent_command.cpp
    DEPENDS shoal::base shoal::os shoal::job shoal::api shoal::compose shoal::manifests shoal::version CLI11::CLI11
    CURL::libcurl
    external::fmt nlohmann_json::nlohmann_json external::yaml
    UNITS "(text|client|frame)/" "(data|copy|images|gateway)/" "(manifests|deploy|one_off)/|[^/]*$"
    PRECOMPILE <fmt/format.h> <nlohmann/json.hpp>)

add_library(shoal_main OBJECT main.cpp agent_command.cpp)
target_link_libraries(shoal_main PUBLIC shoal::cli shoal::host shoal::containerd)
add_executable(shoal)
target_link_libraries(shoal PRIVATE shoal_main)

shoal_sanitized_program(shoal-sanitized-daemon adapters host)
shoal_sanitized_program(shoal-sanitized-containers containerd network registry)
