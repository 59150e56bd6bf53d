shoal_tests(gateway DEPENDS shoal::gateway)
