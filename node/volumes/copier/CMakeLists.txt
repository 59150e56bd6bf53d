# Copies volumes, in child processes of the agent.
shoal_library(copier DEPENDS shoal::base shoal::os external::xxhash Threads::Threads)
