# One deep part for each application. They need root, and the network for their images.
set(path tests/process tests/containerd tests/images scripts/lab scripts/demo)
list(TRANSFORM path PREPEND ${PROJECT_SOURCE_DIR}/)
list(JOIN path : path)

# clustered_part(PART CLASS..)
function(clustered_part part)
    add_test(NAME clustered.${part}.images
        COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/images/real_images.py ${part})
    set_tests_properties(clustered.${part}.images PROPERTIES LABELS deep TIMEOUT 1800 FIXTURES_SETUP ${part}_images)
    foreach(class ${ARGN})
        add_test(NAME clustered.${part}.${class} COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/scripts/lab/world.py
            ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/test_applications.py ${class})
        set_tests_properties(clustered.${part}.${class} PROPERTIES LABELS deep TIMEOUT 900 FIXTURES_REQUIRED ${part}_images
            ENVIRONMENT "SHOAL=$<TARGET_FILE:shoal>;PYTHONPATH=${path};PYTHONDONTWRITEBYTECODE=1")
    endforeach()
endfunction()

clustered_part(etcd Etcd)
clustered_part(sentinel Sentinel RedisCluster)
clustered_part(rabbitmq RabbitMq)
clustered_part(zookeeper ZooKeeper)
