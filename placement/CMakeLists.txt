# Each directory below this one is a controller, or the rules of one feature.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS * PRECOMPILE <placement/model/view.h>)
