find_package(GTest REQUIRED)
include(GoogleTest)
# What is tested is compiled as it ships; a test itself need not be fast, and is sooner compiled so.
add_compile_options(-O0 -g0)
# One folder per folder of the tree; each builds its own program(s).
foreach(folder base job membership store rocks placement trust agent catalog gateway access chaos api compose manifests network host registry copier containerd bench cli house process guarantees clustered cost fuzz)
    add_subdirectory(${folder})
endforeach()
