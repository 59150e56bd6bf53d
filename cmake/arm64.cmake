# The toolchain of the preset `arm64`: clang, Debian's cross linker, and the libraries that `./dev setup arm64` unpacks.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_LIBRARY_ARCHITECTURE aarch64-linux-gnu)

set(cache "$ENV{XDG_CACHE_HOME}")
if(cache STREQUAL "")
    set(cache $ENV{HOME}/.cache)
endif()
set(CMAKE_SYSROOT ${cache}/shoal/sysroot-arm64)
file(GLOB gcc_directory ${cache}/shoal/gcc-arm64/lib/gcc/aarch64-*/*)
if(NOT EXISTS ${CMAKE_SYSROOT}/contents OR NOT gcc_directory)
    message(FATAL_ERROR "The libraries for arm64 are missing. Run: ./dev setup arm64")
endif()
set(CMAKE_CXX_COMPILER clang++-22 --gcc-install-dir=${gcc_directory})
set(CMAKE_CXX_COMPILER_TARGET aarch64-linux-gnu)
# CMake's own checks must link as the programs do (flags.cmake): that directory has no shared libraries.
set(CMAKE_EXE_LINKER_FLAGS_INIT "-static-libstdc++ -static-libgcc")

# Programs such as protoc run on this machine. Everything else comes from the sysroot.
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
set(ENV{PKG_CONFIG_SYSROOT_DIR} ${CMAKE_SYSROOT})
set(ENV{PKG_CONFIG_LIBDIR} ${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu/pkgconfig:${CMAKE_SYSROOT}/usr/share/pkgconfig)

# This runs the unit tests, and the program itself when it writes its manual page.
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64 -L ${CMAKE_SYSROOT})
