shoal_tests(manifests DEPENDS shoal::manifests)
