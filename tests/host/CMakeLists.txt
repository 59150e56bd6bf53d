shoal_tests(host EXTERN json RECURSE UNITS "(net|http|dns)/" "(identity|logs|oci|sys|volumes)/" ".*" DEPENDS shoal::host rapidcheck)
