# NAME_..._fuzz.cpp is a libFuzzer target linked with shoal::NAME; nothing to register.
file(GLOB_RECURSE fuzzers CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*_fuzz.cpp)
foreach(source IN LISTS fuzzers)
    get_filename_component(name ${source} NAME_WE)
    string(REGEX REPLACE "_.*" "" library ${name})
    shoal_fuzzer(${name} ${source} DEPENDS shoal::${library})
endforeach()
