# Descriptors and child processes, for both the command line and the daemon.
shoal_library(os DEPENDS shoal::base Threads::Threads)
