# Each directory below this one is a controller.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS * PRECOMPILE <placement/view.h>)
