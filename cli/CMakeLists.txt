# The command line. shoal::cli holds every command but `agent` and speaks to a node through the HTTP
# API alone; the executable `shoal` adds the daemon.
find_package(CLI11 REQUIRED)

shoal_library(cli EXTERN fmt json COLD FOLDERS text client frame data jobs copy images input manifests nodes install gateway deploy one_off EXCLUDE main.cpp agent_command.cpp
    DEPENDS shoal::base shoal::os shoal::job shoal::api shoal::compose shoal::manifests shoal::version CLI11::CLI11
    CURL::libcurl
    external::fmt nlohmann_json::nlohmann_json external::yaml
    UNITS "(text|client|frame|data|copy|images|gateway|nodes)/" "(input|manifests|deploy|one_off|jobs)/|[^/]*$"
    PRECOMPILE <fmt/format.h> <nlohmann/json.hpp>)

# The program contains the scripts that it runs on other machines.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS install/install.sh install/steps.sh)
file(READ install/install.sh install_script)
file(READ install/steps.sh steps_script)
configure_file(install/scripts.cpp.in install_scripts.cpp @ONLY)
target_sources(shoal_cli PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/install_scripts.cpp)

add_library(shoal_main OBJECT main.cpp agent_command.cpp)
target_link_libraries(shoal_main PUBLIC shoal::cli shoal::host shoal::containerd)
add_executable(shoal)
target_link_libraries(shoal PRIVATE shoal_main)

shoal_sanitized_program(shoal-sanitized-daemon adapters host)
shoal_sanitized_program(shoal-sanitized-containers containerd network registry)
