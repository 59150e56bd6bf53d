# How sources are grouped into translation units. Most of a compiler's time goes into the templates of shared headers,
# so the sources of a folder are compiled as one unit.
option(SHOAL_UNITY "Compile the sources of a folder as one unit" ON)

# shoal_units(TARGET SOURCES ... [UNITS ...] [PRECOMPILE ...] [EXTERN ...])
#
# UNITS are regular expressions for paths below the current folder. The sources that match one form a unit instead of
# their folders, and the first match counts. Use them to join small folders into units of 3,000 to 5,000 lines.
# PRECOMPILE names headers that most units include. EXTERN names headers in libraries/, without `.h`. Each unit begins
# with them, so it links their templates instead of compiling them.
function(shoal_units target)
    cmake_parse_arguments(ARG "" "" "SOURCES;UNITS;PRECOMPILE;EXTERN" ${ARGN})
    foreach(source IN LISTS ARG_SOURCES)
        file(RELATIVE_PATH path ${CMAKE_CURRENT_SOURCE_DIR} ${source})
        get_filename_component(unit ${path} DIRECTORY)
        foreach(pattern IN LISTS ARG_UNITS)
            if(path MATCHES "^(${pattern})")
                set(unit "of ${pattern}")
                break()
            endif()
        endforeach()
        string(REGEX MATCHALL "[a-z0-9]+" words "${target} ${unit}")
        list(JOIN words _ unit)
        set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${unit})
        list(APPEND units ${unit})
    endforeach()
    set_target_properties(${target} PROPERTIES UNITY_BUILD ${SHOAL_UNITY} UNITY_BUILD_MODE GROUP)
    foreach(library IN LISTS ARG_EXTERN)
        set_property(TARGET ${target} APPEND_STRING PROPERTY UNITY_BUILD_CODE_BEFORE_INCLUDE
            "#include \"cmake/libraries/${library}.h\"\n")
        target_link_libraries(${target} PRIVATE external::${library})
    endforeach()
    list(REMOVE_DUPLICATES units)
    foreach(unit IN LISTS units)
        set(source ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/Unity/unity_${unit}_cxx.cxx)
        # Optimising instrumented code is slow, and the sanitized tests spend little time in these units.
        if(SHOAL_FUZZ AND unit MATCHES "catalog|choices|job|recording|scenarios")
            set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -O0)
        endif()
        if(SHOAL_SHARED_HEADERS)
            shoal_use_shared_headers(${target} ${source})
        endif()
    endforeach()
    if(SHOAL_FUZZ AND target MATCHES "chaos|crowd|_tests")
        target_compile_options(${target} PRIVATE -fno-sanitize=fuzzer-no-link) # No fuzz target links these.
    endif()
    list(LENGTH units count)
    if(count GREATER 2)
        shoal_precompile(${target} ${ARG_PRECOMPILE})
    endif()
endfunction()
