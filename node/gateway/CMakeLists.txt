shoal_library(gateway DEPENDS shoal::catalog)
