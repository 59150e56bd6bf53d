# The first unit has all tests that include net/net_pair.h, whose namespace host::tests hides shoal::tests.
shoal_tests(host EXTERN json RECURSE DEPENDS shoal::host rapidcheck
    UNITS "(net|http|dns|daemon)/|core/(audit|runtime|seeds)_test" "(identity|logs|oci|sys|volumes)/" ".*")
