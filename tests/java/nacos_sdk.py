"""nacos_sdk.py FOLDER SERVER SERVER: Nacos' Python SDK writes at the first node, and is notified by the second."""
import asyncio
import statistics
import sys
import time

from v2 import nacos

GROUP = "DEFAULT_GROUP"


def settings():
    folder, *servers = sys.argv[1:]
    return [nacos.ClientConfigBuilder().server_address(server).log_dir(f"{folder}/sdk")
            .cache_dir(f"{folder}/{server}").build() for server in servers]


async def receive(queue, expected):
    async with asyncio.timeout(60):
        while await queue.get() != expected:
            pass


async def naming():
    writer, reader = [await nacos.NacosNamingService.create_naming_service(one) for one in settings()]
    lists = asyncio.Queue()

    async def changed(instances):
        await lists.put(sorted(instance.port for instance in instances))

    def instance(port, kind=nacos.RegisterInstanceParam):
        return kind(service_name="stock", ip="192.0.2.1", port=port)

    await reader.subscribe(nacos.SubscribeServiceParam(service_name="stock", subscribe_callback=changed))
    assert await reader.register_instance(instance(1))
    assert await writer.register_instance(instance(2))
    await receive(lists, [1, 2])
    assert (await reader.list_services(nacos.ListServiceParam())).services == ["stock"]
    assert await writer.deregister_instance(instance(2, nacos.DeregisterInstanceParam))
    await receive(lists, [1])
    assert await writer.batch_register_instances(
        nacos.BatchRegisterInstanceParam(service_name="stock", instances=[instance(3), instance(4)]))
    await receive(lists, [1, 3, 4])
    await writer.shutdown()
    await receive(lists, [1])
    await reader.shutdown()


async def configuration():
    writer, reader = [await nacos.NacosConfigService.create_config_service(one) for one in settings()]
    contents, times = asyncio.Queue(), []
    name = nacos.ConfigParam(data_id="stock", group=GROUP)

    async def changed(_tenant, _group, _data_id, content):
        await contents.put(content)

    assert not await reader.get_config(name)
    await reader.add_listener("stock", GROUP, changed)
    for number in range(21):
        began = time.monotonic()
        assert await writer.publish_config(nacos.ConfigParam(data_id="stock", group=GROUP, content=f"size={number}"))
        await receive(contents, f"size={number}")
        times.append(time.monotonic() - began)
    assert await writer.remove_config(name)
    assert not await writer.get_config(name)
    await writer.shutdown()
    await reader.shutdown()
    # The first time includes the SDK's delay before it starts to listen.
    print(f"20 changes reached a listener on another node after a median of {statistics.median(times[1:]):.3f} s, "
          f"and at most {max(times[1:]):.3f} s")


async def main():
    await naming()
    await configuration()


asyncio.run(main())
