shoal_tests(placement RECURSE UNITS ".*/" DEPENDS shoal::placement rapidcheck)
