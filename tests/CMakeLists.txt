find_package(GTest REQUIRED)
find_package(Python3 3.15 REQUIRED COMPONENTS Interpreter)
include(GoogleTest)
# What is tested is compiled as it ships; a test itself need not be fast, and is sooner compiled so.
add_compile_options(-O0 -g0)
# Only this source knows the path of the clone, so that clones share all others in the compiler cache.
add_library(source_tree STATIC support/source_tree.cpp)
target_link_libraries(source_tree PUBLIC shoal_flags)
target_compile_definitions(source_tree PRIVATE SHOAL_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
# Debian's rapidcheck uses std::aligned_storage, which C++23 deprecates.
add_library(rapidcheck INTERFACE IMPORTED)
set_target_properties(rapidcheck PROPERTIES IMPORTED_LIBNAME rapidcheck
    INTERFACE_COMPILE_OPTIONS -Wno-deprecated-declarations)
# One folder per folder of the tree; each builds its own program(s).
foreach(folder base job membership store rocks placement trust agent catalog gateway access chaos api compose manifests network host registry copier containerd bench cli house process guarantees clustered cost fuzz)
    add_subdirectory(${folder})
endforeach()
