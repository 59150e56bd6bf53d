shoal_tests(host RECURSE DEPENDS shoal::host rapidcheck)
