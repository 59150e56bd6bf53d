shoal_library(chaos DEPENDS shoal::agent shoal::catalog EXCLUDE main.cpp mutants_main.cpp scale_main.cpp FOLDERS scale scenarios
    UNITS "[^/]*$|scale/")

add_executable(shoal-sim main.cpp)
target_link_libraries(shoal-sim PRIVATE shoal::chaos)

add_executable(shoal-scale scale_main.cpp)
target_link_libraries(shoal-scale PRIVATE shoal::chaos)

# The same simulator with the planted bugs of node/base/mutant.h compiled in. Objects come before libraries, so the
# units that have such a bug replace their twins.
add_executable(shoal-mutants EXCLUDE_FROM_ALL mutants_main.cpp)
foreach(library IN LISTS SHOAL_SIMULATED)
    if(TARGET shoal_${library}_mutated)
        target_sources(shoal-mutants PRIVATE $<TARGET_OBJECTS:shoal_${library}_mutated>)
    endif()
endforeach()
target_link_libraries(shoal-mutants PRIVATE shoal::chaos)
target_compile_definitions(shoal-mutants PRIVATE SHOAL_MUTANTS)

add_subdirectory(year)

# libstdc++ asks for a loop of std::find_if to be unrolled, and clang warns where a sanitizer's checks prevent that.
target_compile_options(shoal_chaos PRIVATE $<$<BOOL:${SHOAL_FUZZ}>:-Wno-pass-failed>)
