shoal_library(store DEPENDS shoal::base EXCLUDE rocks_journal.cpp rocks_queue.cpp rocks_reader.cpp rocks_spares.cpp rocks_wiper.cpp)

# The adapter beside the machine: the only code that knows RocksDB.
add_library(shoal_rocks STATIC rocks_journal.cpp rocks_queue.cpp rocks_reader.cpp rocks_spares.cpp rocks_wiper.cpp)
add_library(shoal::rocks ALIAS shoal_rocks)
target_link_libraries(shoal_rocks PUBLIC shoal::base PRIVATE shoal::version external::rocksdb)
