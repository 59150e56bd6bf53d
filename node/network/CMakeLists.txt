# The container network of one node: a library of its own, without a loop, a thread or the daemon.
shoal_library(network EXTERN json FOLDERS rules netlink UNITS ".*" DEPENDS shoal::agent shoal::base shoal::os)
target_link_libraries(shoal_network PRIVATE nlohmann_json::nlohmann_json Threads::Threads)
shoal_sanitized_objects(network)
