# Each directory below this one is a controller, or a feature with rules of its own.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS * PRECOMPILE <placement/view.h>)
