shoal_library(gateway TOGETHER DEPENDS shoal::catalog PRECOMPILE <placement/model/view.h>)
