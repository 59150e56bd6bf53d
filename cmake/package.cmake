# The Debian package: `cpack` in a build folder makes it, `./dev package` calls that. What is in it
# besides the program is in package/.
set(parts ${PROJECT_SOURCE_DIR}/cmake/package)
set(made ${PROJECT_BINARY_DIR}/package)
file(MAKE_DIRECTORY ${made})

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_CONTACT "The shoal project <shoal@shoal.invalid>")
set(CPACK_DEBIAN_PACKAGE_RELEASE 1)
# The version is known only at build time (version.cmake).
set(CPACK_PROJECT_CONFIG_FILE ${made}/version.cmake)
file(WRITE ${CPACK_PROJECT_CONFIG_FILE} "file(STRINGS ${PROJECT_BINARY_DIR}/version.txt CPACK_PACKAGE_VERSION)\n")
# In a cross build, dpkg-shlibdeps finds the libraries and their packages in the sysroot (scripts/dev/arm64.sh).
if(CMAKE_CROSSCOMPILING)
    set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
    set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${CMAKE_SYSROOT}/usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}
        ${CMAKE_SYSROOT}/lib/${CMAKE_LIBRARY_ARCHITECTURE})
    file(APPEND ${CPACK_PROJECT_CONFIG_FILE}
        "set(ENV{DEB_HOST_ARCH} arm64)\nset(ENV{DPKG_ADMINDIR} ${CMAKE_SYSROOT}/var/lib/dpkg)\n")
endif()

# "librocksdb: Apache-2.0 OR GPL-2", for every row of the tables of licences.md.
file(STRINGS ${PROJECT_SOURCE_DIR}/docs/decisions/licences.md rows REGEX "^\\| (lib|nlohmann)")
foreach(row IN LISTS rows)
    string(REGEX REPLACE "^\\| ([^|]+) \\| ([^|]+) \\|.*$" "  \\1: \\2" row "${row}")
    list(APPEND linked "${row}")
endforeach()
list(JOIN linked "\n" SHOAL_LINKED)
configure_file(${parts}/copyright.in ${made}/copyright @ONLY)
configure_file(${parts}/changelog.in ${made}/changelog.in @ONLY)
add_custom_command(OUTPUT ${made}/changelog
    COMMAND sh -c [[sed "s/VERSION/$(cat version.txt)/" package/changelog.in > package/changelog]]
    DEPENDS ${PROJECT_BINARY_DIR}/version.txt ${made}/changelog.in VERBATIM)

# The licences of the code that is inside the program ask for their notices to come with it.
get_property(archives GLOBAL PROPERTY SHOAL_STATIC_LIBRARIES)
list(REMOVE_DUPLICATES archives)
add_custom_command(OUTPUT ${made}/third-party-notices
    COMMAND ${CMAKE_COMMAND} -E env SYSROOT=${CMAKE_SYSROOT}
        ${parts}/notices ${PROJECT_SOURCE_DIR}/docs/decisions/licences.md ${archives} > ${made}/third-party-notices
    DEPENDS ${parts}/notices ${PROJECT_SOURCE_DIR}/docs/decisions/licences.md ${PROJECT_SOURCE_DIR}/ui/package.json ${archives}
    VERBATIM)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/docs/decisions/licences.md)

# Words of the program itself: the manual page, and what shells complete with.
set(words)
foreach(word "shoal.1:__manual" "bash:completion bash" "zsh:completion zsh" "fish:completion fish")
    string(REGEX MATCH "^([^:]+):(.*)$" found ${word})
    set(file ${made}/${CMAKE_MATCH_1})
    separate_arguments(call UNIX_COMMAND ${CMAKE_MATCH_2})
    add_custom_command(OUTPUT ${file} COMMAND shoal ${call} > ${file} DEPENDS shoal VERBATIM)
    list(APPEND words ${file})
endforeach()
# Pressed the same way every time: -n leaves the time out.
function(pressed source file)
    add_custom_command(OUTPUT ${made}/${file} COMMAND gzip -9nc ${source} > ${made}/${file}
        DEPENDS ${source} VERBATIM)
    set(words ${words} ${made}/${file} PARENT_SCOPE)
endfunction()
pressed(${made}/shoal.1 shoal.1.gz)
pressed(${made}/changelog changelog.Debian.gz)
pressed(${made}/third-party-notices third-party-notices.gz)
pressed(${PROJECT_SOURCE_DIR}/CHANGELOG.md changelog.gz)
# The manual for users, in the directories that it has below docs/.
file(GLOB pages CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/docs ${PROJECT_SOURCE_DIR}/docs/*.md
    ${PROJECT_SOURCE_DIR}/docs/start/*.md ${PROJECT_SOURCE_DIR}/docs/guides/*.md ${PROJECT_SOURCE_DIR}/docs/reference/*.md)
foreach(page ${pages})
    get_filename_component(section ${page} DIRECTORY)
    file(MAKE_DIRECTORY ${made}/${section})
    pressed(${PROJECT_SOURCE_DIR}/docs/${page} ${page}.gz)
    install(FILES ${made}/${page}.gz DESTINATION /usr/share/doc/shoal/${section})
endforeach()
add_custom_target(package_files DEPENDS ${words} shoal)

target_link_options(shoal PRIVATE -Wl,-z,relro,-z,now)

# Debian's libcurl has versioned symbols, and Fedora's has not. There, a program that asks for the versions prints a
# warning at every start. So the program is linked with a stub that has the same name and functions, without versions.
execute_process(COMMAND ${CMAKE_NM} --dynamic --defined-only ${CURL_LIBRARIES} OUTPUT_VARIABLE symbols)
string(REGEX MATCHALL " T curl_[a-z_]+" functions "${symbols}")
list(TRANSFORM functions REPLACE " T (.*)" "extern \"C\" void \\1() {}\n")
list(JOIN functions "" stub)
file(CONFIGURE OUTPUT ${made}/curl_stub.cpp CONTENT "${stub}")
add_library(curl_stub SHARED ${made}/curl_stub.cpp)
set_target_properties(curl_stub PROPERTIES NO_SONAME ON LINK_OPTIONS LINKER:-soname,libcurl.so.4
    LIBRARY_OUTPUT_DIRECTORY ${made} CXX_CLANG_TIDY "" EXPORT_COMPILE_COMMANDS OFF)
add_dependencies(shoal curl_stub)
target_link_options(shoal PRIVATE LINKER:--push-state,--no-as-needed,$<TARGET_FILE:curl_stub>,--pop-state)

install(TARGETS shoal RUNTIME DESTINATION /usr/bin)
install(FILES ${parts}/shoal.service ${parts}/shoal-containers.service ${parts}/shoal-drain.service
    DESTINATION /usr/lib/systemd/system)
install(PROGRAMS ${parts}/providers/rfc2136 DESTINATION /usr/lib/shoal/providers)
install(FILES ${parts}/agent.yaml DESTINATION /etc/shoal)
install(FILES ${parts}/needrestart.conf DESTINATION /etc/needrestart/conf.d RENAME shoal.conf)
install(FILES ${made}/shoal.1.gz DESTINATION /usr/share/man/man1)
install(FILES ${made}/copyright ${made}/changelog.Debian.gz ${made}/changelog.gz ${made}/third-party-notices.gz
    DESTINATION /usr/share/doc/shoal)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/examples DESTINATION /usr/share/doc/shoal PATTERN target EXCLUDE)
install(FILES ${parts}/lintian-overrides DESTINATION /usr/share/lintian/overrides RENAME shoal)
install(FILES ${made}/bash DESTINATION /usr/share/bash-completion/completions RENAME shoal)
install(FILES ${made}/zsh DESTINATION /usr/share/zsh/vendor-completions RENAME _shoal)
install(FILES ${made}/fish DESTINATION /usr/share/fish/vendor_completions.d RENAME shoal.fish)

file(WRITE ${made}/conffiles "/etc/shoal/agent.yaml\n/etc/needrestart/conf.d/shoal.conf\n")
set(CPACK_INSTALL_PREFIX /usr)
set(CPACK_SET_DESTDIR ON)
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ
    GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_PRIORITY optional)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# Without netbase, nft lists protocols by number instead of by name.
# containerd.io is Docker's package: it conflicts with Debian's two, and provides them without a version,
# which satisfies no dependency that names one.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "adduser, nftables, netbase, iproute2, wireguard-tools, ca-certificates, tzdata, \
containerd (>= 1.6) | containerd.io (>= 1.6), runc | containerd.io")
# The agent loads its AppArmor profile with apparmor_parser. It is no dependency, because installing it also
# enables the profiles of other packages.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "apparmor, haproxy, restic, openssh-client")
# For kernels without WireGuard. Debian's have it. The provider rfc2136 needs knot-dnsutils.
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "wireguard-go, knot-dnsutils")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${parts}/preinst ${parts}/postinst ${parts}/prerm ${parts}/postrm ${made}/conffiles)
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "container scheduler and service registry with no master
Every node of a cluster runs the same daemon. Nodes find each other from
one seed address, track which nodes are alive, replicate the cluster state,
and place jobs by asking each other for bids. There is no leader, no
quorum and no external database: any node accepts jobs, answers queries,
and survives the loss of all other nodes.
.
Jobs come from the command line, from Compose files or over HTTP, and run
as containerd containers.")
include(CPack)
