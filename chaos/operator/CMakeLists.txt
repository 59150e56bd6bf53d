shoal_library(operator DEPENDS shoal::chaos EXCLUDE main.cpp FOLDERS oracles COLD)

add_executable(shoal-operator EXCLUDE_FROM_ALL main.cpp)
target_link_libraries(shoal-operator PRIVATE shoal::operator shoal_planted_bugs)
target_compile_options(shoal-operator PRIVATE -O0)
