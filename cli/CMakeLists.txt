# The command line. shoal::cli holds every command but `agent` and speaks to a node through the HTTP
# API alone; the executable `shoal` adds the daemon.
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

shoal_library(cli TOGETHER EXCLUDE main.cpp agent_command.cpp
    DEPENDS shoal::base shoal::job shoal::api shoal::compose shoal::version CLI11::CLI11 CURL::libcurl external::fmt
    nlohmann_json::nlohmann_json external::yaml
    PRECOMPILE <fmt/format.h> <nlohmann/json.hpp>)

if(TARGET shoal_containerd AND EXISTS ${PROJECT_SOURCE_DIR}/node/host/daemon/agent_main.cpp)
    add_executable(shoal main.cpp agent_command.cpp)
    target_link_libraries(shoal PRIVATE shoal::cli shoal::host shoal::containerd)
endif()
