shoal_tests(trust DEPENDS shoal::trust)
