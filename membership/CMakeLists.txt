shoal_library(membership DEPENDS shoal::base)
