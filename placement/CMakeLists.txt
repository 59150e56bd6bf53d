# tests/house/layers.py checks the order of the folders.
shoal_library(placement DEPENDS shoal::job shoal::base FOLDERS *
    UNITS ".*/(codec|choices|release_record)\\.cpp" "(executor|copies|addresses)/"
        "(coordinator|controllers|failover|rules/hooks|rules/room)/|[^/]*$" "(model|rules)/"
    PRECOMPILE <placement/model/view.h>)
