shoal_library(catalog DEPENDS shoal::placement PRECOMPILE <placement/model/view.h>)
