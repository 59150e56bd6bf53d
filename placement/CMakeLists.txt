# README.md describes the folders and their order.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS * PRECOMPILE <placement/model/view.h>)
