# Each test program is also the copier's child, with faults that can be planted in these calls (faults.cpp).
add_library(shoal_copier_rig OBJECT faults.cpp rig.cpp)
target_link_libraries(shoal_copier_rig PUBLIC shoal::copier GTest::gmock)
foreach(call fsync syncfs pread pwrite send rename unlinkat fchownat)
    target_link_options(shoal_copier_rig INTERFACE LINKER:--wrap=${call})
endforeach()
shoal_tests(copier LABEL process DEPENDS shoal_copier_rig)
target_sources(copier_tests PRIVATE ../fuzz/copier_stream_fuzz.cpp)
add_subdirectory(root)
