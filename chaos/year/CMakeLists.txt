add_executable(shoal-year main.cpp year.cpp)
target_link_libraries(shoal-year PRIVATE shoal::chaos)
