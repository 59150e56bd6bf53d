shoal_tests(api EXTERN json DEPENDS shoal::api source_tree)
