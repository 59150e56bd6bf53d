shoal_tests(host RECURSE UNITS "(net|http|dns)/" "(identity|logs|oci|sys|volumes)/" ".*" DEPENDS shoal::host rapidcheck)
