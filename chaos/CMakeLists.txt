shoal_library(chaos DEPENDS shoal::agent shoal::catalog FOLDERS scale scenarios
    EXCLUDE main.cpp mutants_main.cpp planted_bugs.cpp scale_main.cpp UNITS "[^/]*$|scale/")

add_executable(shoal-sim main.cpp)
target_link_libraries(shoal-sim PRIVATE shoal::chaos)

add_executable(shoal-scale scale_main.cpp)
target_link_libraries(shoal-scale PRIVATE shoal::chaos)

# A program that links this has the planted bugs of node/base/mutant.h compiled in. Objects come before libraries, so
# the units that have such a bug replace their twins.
add_library(shoal_planted_bugs STATIC EXCLUDE_FROM_ALL planted_bugs.cpp)
foreach(library IN LISTS SHOAL_SIMULATED)
    if(TARGET shoal_${library}_mutated)
        target_sources(shoal_planted_bugs INTERFACE $<TARGET_OBJECTS:shoal_${library}_mutated>)
    endif()
endforeach()
target_link_libraries(shoal_planted_bugs PUBLIC shoal::chaos)
target_compile_definitions(shoal_planted_bugs PUBLIC SHOAL_MUTANTS)
target_compile_options(shoal_planted_bugs PRIVATE -O0)

add_executable(shoal-mutants EXCLUDE_FROM_ALL mutants_main.cpp)
target_link_libraries(shoal-mutants PRIVATE shoal_planted_bugs)

add_subdirectory(operator)
add_subdirectory(year)

# libstdc++ asks for a loop of std::find_if to be unrolled, and clang warns where a sanitizer's checks prevent that.
target_compile_options(shoal_chaos PRIVATE $<$<BOOL:${SHOAL_FUZZ}>:-Wno-pass-failed>)
