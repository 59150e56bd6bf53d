# The web page, bundled and compressed, as a library. `./dev setup` links node_modules into this folder.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS src/* static/*)
add_custom_command(OUTPUT assets.cpp
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/bundle.sh ${CMAKE_CURRENT_BINARY_DIR}
    DEPENDS bundle.sh package-lock.json tsconfig.json ${sources}
    COMMENT "Bundling the web page" VERBATIM)
add_library(shoal_ui STATIC ${CMAKE_CURRENT_BINARY_DIR}/assets.cpp)
add_library(shoal::ui ALIAS shoal_ui)
target_link_libraries(shoal_ui PUBLIC shoal_flags)
set_target_properties(shoal_ui PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
