# The sockets, keys and files around one agent, in two libraries: the client of registries uses the lower
# one, and the upper one uses that client. tests/house/layers.py checks the order of the folders.
find_path(SHOAL_ASIO_INCLUDE asio.hpp REQUIRED)
set(precompiled <asio/io_context.hpp> <asio/ip/tcp.hpp> <asio/steady_timer.hpp> <nlohmann/json.hpp>)

shoal_library(adapters EXTERN fmt json FOLDERS platform network/dns volumes runtime
    DEPENDS shoal::base shoal::os shoal::agent shoal::catalog shoal::api shoal::version external::sodium
    nlohmann_json::nlohmann_json external::spdlog external::yaml external::http_parser external::ldns Threads::Threads
    external::nghttp2 OpenSSL::Crypto
    UNITS "platform/(sys|identity|net)/" "(platform|network)/" "(volumes|runtime)/"
    PRECOMPILE ${precompiled})
target_include_directories(shoal_adapters SYSTEM PUBLIC ${SHOAL_ASIO_INCLUDE})
# asio looks for aligned_alloc by a macro of libstdc++, which a source that includes asio before anything
# else has not seen: it would free by other means than the rest. The address sanitizer tells.
target_compile_definitions(shoal_adapters PUBLIC ASIO_STANDALONE ASIO_NO_DEPRECATED
    ASIO_SEPARATE_COMPILATION ASIO_HAS_STD_ALIGNED_ALLOC=1)
shoal_sanitized_objects(adapters)

shoal_library(host EXTERN fmt json FOLDERS images host compat daemon
    DEPENDS shoal::adapters shoal::access shoal::rocks shoal::registry shoal::copier shoal::network shoal::gateway shoal::ui
    external::timezone OpenSSL::SSL
    UNITS "images/|host/copies/" "host/(providers|router)/|daemon/" "host/features/(jobs|offers|replicas|images)/"
        "host/features/(addresses|gateway|services|ui)/" "host/features/(backups|volumes|rounds)/" "host/features/"
        "compat/(docker|marathon)/" "compat/"
    PRECOMPILE ${precompiled})
shoal_sanitized_objects(host)
