shoal_tests(access DEPENDS shoal::access)
