"""Docker and ufw, which start after shoal and keep running for the later steps."""
import make_image
import tunnel
from guest import wait
from play import fetch
from workload import SERVER, WEB_PORT, Workload, expect, get

DOCKER_PORT, HOST_PORT = 8081, 8082
HOST, OUTSIDE = "10.98.0.1", "10.98.0.2"
# A server on the host, for ufw to block, and one that has no route to containers and so needs masquerading.
SERVERS = f"""[Service]
ExecStartPre=/bin/sh -ec 'ip netns add outside; ip link add uplink type veth peer name eth0 netns outside; \\
    ip address add {HOST}/24 dev uplink; ip link set uplink up; \\
    ip -n outside address add {OUTSIDE}/24 dev eth0; ip -n outside link set eth0 up; echo plain > /srv/index.html'
ExecStart=/bin/sh -ec 'busybox httpd -p {HOST_PORT} -h /srv; \\
    exec nsenter --net=/run/netns/outside busybox httpd -f -p 8000 -h /srv'
[Install]
WantedBy=multi-user.target
"""
DOCKER = f"""set -e
systemctl enable --now docker servers
mkdir -p image/bin image/tmp
cp /bin/busybox image/bin
ln -s busybox image/bin/sh
tar -C image -c . | docker import - {make_image.NAME}
docker run -d --name whale --restart always -p {DOCKER_PORT}:8000 {make_image.NAME} sh -c '{SERVER.format("whale")}'"""
# It opens ssh and the ports that the manual requires between nodes.
UFW = "ufw allow 22/tcp && ufw allow 7373 && ufw allow 7374/udp && ufw --force enable"
IN_SHOAL, IN_DOCKER = "shoal exec -q site/web", "docker exec whale"
PROBES = {
    "shoal's container reaches the outside": f"{IN_SHOAL} {get(f'{OUTSIDE}:8000', 'plain')}",
    "Docker's container reaches the outside": f"{IN_DOCKER} {get(f'{OUTSIDE}:8000', 'plain')}",
    "shoal's container reaches Docker's port": f"{IN_SHOAL} {get(f'{HOST}:{DOCKER_PORT}', 'whale')}",
    "Docker's container reaches shoal's port": f"{IN_DOCKER} {get(f'{HOST}:{WEB_PORT}', 'web')}",
    "ufw blocks a port of the host": f"{get(f'{tunnel.HERE}:{HOST_PORT}', 'plain')} && "
                                     f"! {tunnel.INSIDE} busybox nc -w 3 {tunnel.HERE} {HOST_PORT} -e true",
}


def check(work: Workload) -> str:
    guest = work.guest
    with work.undisturbed():
        guest.run("cat > /etc/systemd/system/servers.service", stdin=SERVERS.encode())
        guest.run(DOCKER)
        wait("the host's port is open without ufw", lambda: fetch(HOST_PORT) == "plain")
        guest.run(UFW)
        expect("the page behind ufw", fetch(HOST_PORT), None)
        work.pages[DOCKER_PORT] = "whale"
        work.probes.update(PROBES)
    for command in ("ufw reload", "systemctl restart docker"):
        with work.undisturbed():
            guest.run(command)
    versions = guest.run("docker version -f 'Docker {{.Server.Version}}'; ufw version | head -n 1").splitlines()
    return f"beside {' and '.join(versions)}, all containers and ports work, also after a reload and a restart"
