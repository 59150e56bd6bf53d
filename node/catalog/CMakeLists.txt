shoal_library(catalog DEPENDS shoal::placement)
