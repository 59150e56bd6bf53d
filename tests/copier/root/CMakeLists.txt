# As root, with mounts and cgroups of their own. The label selects the tests that need root.
shoal_tests(copier_root LABEL containerd DEPENDS shoal_copier_rig)
