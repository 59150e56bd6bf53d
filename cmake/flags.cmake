# One interface library carries the flags of everything we compile. -Werror belongs to the presets:
# a stranger's newer compiler must still build the project.
option(SHOAL_FUZZ "Build the libFuzzer targets (needs clang)" OFF)
option(SHOAL_TESTS "Build the tests (needs GoogleTest and rapidcheck)" ON)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "shoal needs GCC 16 or later, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}.")
endif()

find_program(SHOAL_CCACHE ccache)
if(SHOAL_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_CURRENT_LIST_DIR}/cached_compile.sh ${SHOAL_CCACHE})
endif()

# g++ then first collects its garbage at 1.5 GiB instead of 256 MiB, which trades memory for time.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=786432>)

# On arm64 only the GNU linker works around erratum 843419 of the Cortex-A53, which many small boards have.
find_program(SHOAL_MOLD mold)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    add_link_options(LINKER:--fix-cortex-a53-843419)
elseif(SHOAL_MOLD)
    add_link_options(-fuse-ld=mold)
endif()

# The compiler's C++ library is newer than that of the systems that the programs run on.
add_link_options(-static-libstdc++ -static-libgcc)

add_library(shoal_flags INTERFACE)
target_include_directories(shoal_flags INTERFACE ${PROJECT_SOURCE_DIR})
target_compile_definitions(shoal_flags INTERFACE MSGPACK_NO_BOOST)
# Without it `__FILE__` is absolute in unity sources, and the compiler cache misses in another clone.
target_compile_options(shoal_flags INTERFACE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
target_compile_options(shoal_flags INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion
    -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor -Woverloaded-virtual -Wimplicit-fallthrough
    # Debian's Abseil includes <ciso646>, which has a #warning.
    -Wno-cpp
    # g++ does not see that an empty std::optional never reads its value (GCC bug 80635).
    $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
    # g++ takes the sources of a unit for headers (units.cmake).
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# arm64 computes as amd64 does, so that the nodes of a mixed cluster agree and a seed gives the same trace. By default
# its `char` is unsigned, and it rounds a multiplication and an addition once instead of twice.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
    target_compile_options(shoal_flags INTERFACE -fsigned-char -ffp-contract=off)
endif()
