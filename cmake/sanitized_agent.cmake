# The program `shoal` with some of its libraries compiled again under the address and undefined behaviour
# sanitizers, for `./dev test deep daemon containers`. All else comes from the release build, so such a
# program takes minutes, where a whole sanitized one would take a quarter of an hour.
set(SHOAL_SANITIZERS -fsanitize=address,undefined -fno-sanitize=vptr -fno-sanitize-recover=all)

# shoal_sanitized_objects(NAME): the sources of shoal::NAME as shoal_NAME_sanitized. Call it in the library's
# folder, after all else.
function(shoal_sanitized_objects name)
    set(copy shoal_${name}_sanitized)
    add_library(${copy} OBJECT EXCLUDE_FROM_ALL)
    foreach(property SOURCES INCLUDE_DIRECTORIES COMPILE_DEFINITIONS COMPILE_OPTIONS LINK_LIBRARIES
            PRECOMPILE_HEADERS UNITY_BUILD UNITY_BUILD_MODE UNITY_BUILD_CODE_BEFORE_INCLUDE)
        get_property(value TARGET shoal_${name} PROPERTY ${property})
        set_property(TARGET ${copy} PROPERTY ${property} "${value}")
    endforeach()
    add_dependencies(${copy} shoal_${name})
    target_compile_options(${copy} PRIVATE -O0 ${SHOAL_SANITIZERS})
    set_target_properties(${copy} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
endfunction()

# shoal_sanitized_program(PROGRAM NAME..): objects come before libraries, so they replace their twins.
function(shoal_sanitized_program program)
    add_executable(${program} EXCLUDE_FROM_ALL)
    foreach(name IN LISTS ARGN)
        target_sources(${program} PRIVATE $<TARGET_OBJECTS:shoal_${name}_sanitized>)
    endforeach()
    target_link_libraries(${program} PRIVATE shoal_main)
    # Of two shared runtimes, the second ignores where its reports are to go.
    target_link_options(${program} PRIVATE ${SHOAL_SANITIZERS} $<$<CXX_COMPILER_ID:GNU>:-static-libasan -static-libubsan>)
endfunction()
