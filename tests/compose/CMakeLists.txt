shoal_tests(compose DEPENDS shoal::compose source_tree)
