shoal_tests(rocks DEPENDS shoal::rocks external::rocksdb)
