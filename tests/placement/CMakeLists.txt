shoal_tests(placement RECURSE DEPENDS shoal::placement rapidcheck)
