if(EXISTS ${PROJECT_SOURCE_DIR}/membership/codec.h AND EXISTS ${PROJECT_SOURCE_DIR}/store/codec.h AND EXISTS ${PROJECT_SOURCE_DIR}/placement/model/codec.h)
    shoal_library(agent DEPENDS shoal::membership shoal::store shoal::placement shoal::trust
        PRECOMPILE <node/agent/agent.h>)
endif()
