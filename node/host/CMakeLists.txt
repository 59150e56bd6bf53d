# The world: sockets, keys and files around one agent. The only library that links asio and sodium.
find_package(nlohmann_json REQUIRED)
find_path(SHOAL_ASIO_INCLUDE asio.hpp REQUIRED)

shoal_library(host TOGETHER FOLDERS net identity http dns faces leases daemon runtime oci images logs volumes
    EXCLUDE ${SHOAL_IN_REGISTRY}
    DEPENDS shoal::base shoal::agent shoal::catalog shoal::api shoal::rocks shoal::registry shoal::version external::sodium
    nlohmann_json::nlohmann_json external::spdlog external::yaml external::http_parser external::ldns Threads::Threads
    PRECOMPILE <asio/io_context.hpp> <asio/ip/tcp.hpp> <asio/steady_timer.hpp> <nlohmann/json.hpp>)
target_include_directories(shoal_host SYSTEM PUBLIC ${SHOAL_ASIO_INCLUDE})
# asio looks for aligned_alloc by a macro of libstdc++, which a source that includes asio before anything
# else has not seen: it would free by other means than the rest. The address sanitizer tells.
target_compile_definitions(shoal_host PUBLIC ASIO_STANDALONE ASIO_NO_DEPRECATED
    ASIO_SEPARATE_COMPILATION ASIO_HAS_STD_ALIGNED_ALLOC=1)
shoal_sanitized_objects(host)
