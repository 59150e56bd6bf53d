shoal_library(catalog DEPENDS shoal::placement PRECOMPILE <placement/view.h>)
