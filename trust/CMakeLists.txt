shoal_library(trust DEPENDS shoal::base)
