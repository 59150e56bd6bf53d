shoal_tests(operator DEPENDS shoal::operator)
