shoal_library(chaos DEPENDS shoal::agent shoal::catalog EXCLUDE main.cpp mutants_main.cpp scale_main.cpp FOLDERS scale scenarios
    PRECOMPILE <node/agent/agent.h>)

add_executable(shoal-sim main.cpp)
target_link_libraries(shoal-sim PRIVATE shoal::chaos)

add_executable(shoal-scale scale_main.cpp)
target_link_libraries(shoal-scale PRIVATE shoal::chaos)

# The same simulator with the seeded bugs of node/base/mutant.h compiled in. Only the sources that have one
# are compiled again: found here first, they keep their twins in the libraries from being linked.
set(sources mutants_main.cpp)
foreach(library base job membership store placement trust agent catalog)
    get_target_property(files shoal_${library} SOURCES)
    foreach(file IN LISTS files)
        file(STRINGS ${file} bugs REGEX "SHOAL_MUTANT\\(")
        if(bugs)
            list(APPEND sources ${file})
        endif()
    endforeach()
endforeach()
add_executable(shoal-mutants EXCLUDE_FROM_ALL ${sources})
target_link_libraries(shoal-mutants PRIVATE shoal::chaos)
target_compile_definitions(shoal-mutants PRIVATE SHOAL_MUTANTS)
