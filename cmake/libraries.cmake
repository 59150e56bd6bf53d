# The libraries of others, as targets external::NAME.
#
# One program is to run on every current distribution, so it loads only libraries that all of them have under
# one name: libc, libcurl, OpenSSL and zlib. The rest is linked statically
# (docs/decisions/licences.md). Where a distribution has no static build, the shared library is used.
find_package(CURL REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)

# A GCC that was built for an old C library, as conda-forge's was, measures the timeouts of condition variables on the
# wall clock. Setting that clock back would then prolong them.
set(SHOAL_MONOTONIC_WAITS _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1)
target_compile_definitions(Threads::Threads INTERFACE ${SHOAL_MONOTONIC_WAITS})

# shoal_external(NAME LIBRARY.. [SHARED TARGET..]): the archives of one target may refer to one another.
function(shoal_external name)
    cmake_parse_arguments(ARG "" "" SHARED ${ARGN})
    foreach(library IN LISTS ARG_UNPARSED_ARGUMENTS)
        find_library(SHOAL_LIB_${library} NAMES lib${library}.a ${library} REQUIRED)
        list(APPEND files ${SHOAL_LIB_${library}})
    endforeach()
    list(JOIN files , group)
    add_library(external::${name} INTERFACE IMPORTED)
    target_link_libraries(external::${name} INTERFACE "$<LINK_GROUP:RESCAN,${group}>" ${ARG_SHARED})
    list(FILTER files INCLUDE REGEX "\\.a$")
    set_property(GLOBAL APPEND PROPERTY SHOAL_STATIC_LIBRARIES ${files})
endfunction()

shoal_external(archive archive lzma zstd SHARED ZLIB::ZLIB)
shoal_external(http_parser http_parser)
shoal_external(ldns ldns SHARED OpenSSL::SSL)
shoal_external(nghttp2 nghttp2)
shoal_external(rocksdb rocksdb snappy bz2 lz4 zstd SHARED ZLIB::ZLIB Threads::Threads)
shoal_external(sodium sodium)
shoal_external(xxhash xxhash)
shoal_external(yaml yaml-cpp)

# shoal_abseil_libraries(RESULT MODULE): the archives of Abseil that a module of pkg-config needs. They are dozens, and
# change with its version. `pkg_check_modules` would make a dozen queries, which take seconds each.
function(shoal_abseil_libraries result module)
    execute_process(COMMAND ${PKG_CONFIG_EXECUTABLE} --static --libs-only-l ${module}
        OUTPUT_VARIABLE flags COMMAND_ERROR_IS_FATAL ANY)
    string(REGEX MATCHALL "absl_[a-z0-9_]+" libraries "${flags}")
    list(REMOVE_DUPLICATES libraries)
    set(${result} ${libraries} PARENT_SCOPE)
endfunction()

# containerd is reached over a UNIX socket, so gRPC needs no TLS.
shoal_abseil_libraries(abseil grpc++_unsecure)
shoal_external(grpc grpc++_unsecure grpc_unsecure gpr upb address_sorting cares protobuf ${abseil}
    SHARED ZLIB::ZLIB Threads::Threads)

# Time zones are read with Abseil too.
shoal_abseil_libraries(abseil absl_time)
shoal_external(timezone ${abseil} SHARED Threads::Threads)

# These are compiled once from their headers.
foreach(name fmt json spdlog)
    add_library(external_${name} STATIC ${CMAKE_CURRENT_LIST_DIR}/libraries/${name}.cpp)
    add_library(external::${name} ALIAS external_${name})
    target_compile_options(external_${name} PRIVATE -w)
    set_target_properties(external_${name} PROPERTIES CXX_CLANG_TIDY "" EXPORT_COMPILE_COMMANDS OFF)
endforeach()
target_link_libraries(external_json PUBLIC nlohmann_json::nlohmann_json)
target_compile_definitions(external_spdlog PUBLIC SPDLOG_COMPILED_LIB SPDLOG_FMT_EXTERNAL)
target_link_libraries(external_spdlog PUBLIC external::fmt Threads::Threads)

# libcurl loads the system's zstd and nghttp2, and must not be handed the functions of the static ones.
# Each has its own option, because mold 1.10 runs out of memory on a list.
add_link_options(LINKER:--exclude-libs,libzstd.a LINKER:--exclude-libs,libnghttp2.a)
