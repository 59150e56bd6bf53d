shoal_library(agent DEPENDS shoal::membership shoal::store shoal::placement shoal::trust UNITS choices recording)
