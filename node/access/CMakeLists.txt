shoal_library(access DEPENDS shoal::placement)
