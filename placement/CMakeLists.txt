# tests/house/layers.py checks the order of the folders.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS *
    UNITS ".*/(codec|choices|release_record)\\.cpp" "rules/(hooks|room)/" "(executor|copies|addresses)/" "(coordinator|controllers|failover)/|[^/]*$"
    PRECOMPILE <placement/model/view.h>)
