# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Five sets of packages, each fetched only by the verb that needs it. Nothing is ever removed, no
# service started, Docker never touched.

build_packages=(g++ cmake ninja-build pkg-config ccache mold
    libasio-dev libmsgpack-cxx-dev libsodium-dev librocksdb-dev libspdlog-dev libfmt-dev
    libexpected-dev libcli11-dev libyaml-cpp-dev nlohmann-json3-dev libvalijson-dev libhttp-parser-dev
    libcurl4-openssl-dev libssl-dev libldns-dev libarchive-dev libtomlplusplus-dev
    libgrpc++-dev protobuf-compiler-grpc libprotobuf-dev protobuf-compiler)
test_packages=(libgtest-dev libgmock-dev librapidcheck-dev python3 git
    openssl clang-14 libclang-rt-14-dev clang-format-14 clang-tidy-14 binutils debootstrap mmdebstrap
    shellcheck flake8 mypy
    nftables wireguard-tools wireguard-go iproute2 iptables bind9-dnsutils
    containerd runc busybox-static musl-tools)
bench_packages=(iproute2 python3)
# Making and judging the Debian package; the root it is tried in.
package_packages=(dpkg-dev file lintian debootstrap python3)
# A machine to install it on.
vm_packages=(qemu-system-x86 qemu-utils seabios openssh-client e2fsprogs iproute2 busybox-static)
# Never installed (their dependencies are a hundred packages of Go), only unpacked for their protos.
proto_packages=(golang-github-containerd-containerd-dev golang-github-containerd-cgroups-dev)
# What shoal is measured beside. Installed, it would listen from the machine's next start on.
peer_packages=(serf etcd-server wrk libluajit-5.1-2 dnsperf unbound libunbound8 libevent-2.1-7 libhiredis0.14 libnghttp2-14)
# What images are pulled from in tests; likewise.
registry_packages=(docker-registry)
# What builds images in tests. Installed, it would replace parts of the machine.
builder_packages=(buildah golang-github-containers-common libgpgme11 libassuan0 libdevmapper1.02.1)
# Programs that look for services, as they are. Installed, some would begin to serve.
client_packages=(prometheus victoria-metrics python3-consul
    haproxy liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
    python3-requests python3-six python3-urllib3 python3-certifi python3-chardet python3-idna)

supported() {
    local id version architecture
    id=$(. /etc/os-release && echo "${ID:-}")
    version=$(. /etc/os-release && echo "${VERSION_ID:-}")
    architecture=$(dpkg --print-architecture 2>/dev/null || uname -m)
    case "$id $version $architecture" in
        'debian 12 amd64') ;;
        'ubuntu 24.04 amd64') say 'Ubuntu 24.04: best effort; Debian 12 is what is tested.' ;;
        *) die "this is ${id:-unknown} ${version:-} on $architecture. Supported: Debian 12 on amd64; Ubuntu 24.04 with best effort. Nothing was installed." ;;
    esac
}

packages_of() {
    case $1 in
        build) printf '%s\n' "${build_packages[@]}" ;;
        test) printf '%s\n' "${build_packages[@]}" "${test_packages[@]}" ;;
        package) printf '%s\n' "${build_packages[@]}" "${package_packages[@]}" ;;
        vm) printf '%s\n' "${build_packages[@]}" "${package_packages[@]}" "${vm_packages[@]}" ;;
        bench) printf '%s\n' "${build_packages[@]}" "${bench_packages[@]}" ;;
        *) usage "no set '$1'; there are build, test, package, vm and bench" ;;
    esac
}

missing_of() {
    local package
    packages_of "$1" | while read -r package; do
        dpkg-query -W -f='${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || echo "$package"
    done
}

# Packages with a daemon must not start it: invoke-rc.d asks policy-rc.d, and 101 means no. A policy
# that is already there is left alone; ours goes again however this ends, hence the subshell.
install_quietly() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e "$policy" ]; then
        trap 'as_root "restoring the service policy" rm -f "$policy"' EXIT
        trap 'exit 130' INT TERM
        printf '#!/bin/sh\nexit 101\n' | as_root 'keeping services stopped' tee "$policy" >/dev/null
        as_root 'keeping services stopped' chmod 755 "$policy"
    fi
    as_root 'installing packages' env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 \
        apt-get install -y --no-remove --no-install-recommends -o DPkg::Lock::Timeout=600 "$@"
)

setup() {
    local wanted=$1 missing
    packages_of "$wanted" >/dev/null
    supported
    missing=$(missing_of "$wanted")
    if [ -z "$missing" ]; then
        say "setup $wanted: nothing is missing"
    else
        say "setup $wanted installs:"
        # shellcheck disable=SC2001
        sed 's/^/  /' <<<"$missing"
        # shellcheck disable=SC2086
        install_quietly $missing || {
            as_root 'refreshing the package lists' apt-get update -o DPkg::Lock::Timeout=600
            # shellcheck disable=SC2086
            install_quietly $missing || die "apt-get could not install: ${missing//$'\n'/ }"
        }
    fi
    unpacked_for "$wanted"
}

# For verbs that need a set: silent when it is there.
need() {
    if [ -n "$(missing_of "$1")" ]; then
        setup "$1"
        return
    fi
    unpacked_for "$1"
}

unpacked_for() {
    protos
    case $1 in
        bench) peers ;;
        test)
            registry_server
            image_builder
            service_clients
            ;;
    esac
}

# What was fetched once serves every clone of the same user.
kept=${XDG_CACHE_HOME:-$HOME/.cache}/shoal

# unpack FOLDER PACKAGE...
unpack() {
    local target=$1 part
    shift
    say "unpacking into $target, not installing: $*"
    rm -rf "$target" && mkdir -p "$target/debs"
    (cd "$target/debs" && apt-get download "$@" >/dev/null) ||
        die "could not download $*; try: apt-get update"
    for part in "$target"/debs/*.deb; do dpkg -x "$part" "$target"; done
    rm -rf "$target/debs"
}

serf=$kept/peers/usr/bin/serf

peers() {
    if [ ! -x "$serf" ] || [ ! -x "$kept/peers/usr/bin/etcd" ]; then unpack "$kept/peers" "${peer_packages[@]}"; fi
}

registry_server() {
    [ -x "$kept/registry/usr/bin/docker-registry" ] || unpack "$kept/registry" "${registry_packages[@]}"
}

service_clients() {
    node_clients
    [ -x "$kept/clients/usr/sbin/haproxy" ] || unpack "$kept/clients" "${client_packages[@]}"
}

# From the npm registry, with the exact versions of everything below them: tests/process/npm.
node_clients() {
    local wanted=$root/tests/process/npm target=$kept/npm
    cmp -s "$wanted/package-lock.json" "$target/package-lock.json" && [ -e "$target/whole" ] && return
    if ! command -v npm >/dev/null; then install_quietly nodejs npm; fi
    say "fetching into $target: clients of Consul and Eureka"
    rm -rf "$target" && mkdir -p "$target" && cp "$wanted"/package*.json "$target"
    (cd "$target" && npm ci --ignore-scripts --no-audit --no-fund >/dev/null) || die 'npm could not fetch them'
    touch "$target/whole"
}

image_builder() {
    [ -x "$kept/buildah/usr/bin/buildah" ] || unpack "$kept/buildah" "${builder_packages[@]}"
}

# containerd's protos, taken out of Debian's packages. CMake never touches the network.
protos() {
    local target=$root/build/protos source=usr/share/gocode/src/github.com/containerd
    local wanted=(containerd/api/services/tasks/v1/tasks.proto cgroups/stats/v1/metrics.proto)
    has_protos "$target" && return 0
    if ! has_protos "$kept/protos"; then
        unpack "$kept/protos" "${proto_packages[@]}"
        has_protos "$kept/protos" || die "the protos are not where they should be: $kept/protos/$source"
    fi
    mkdir -p "$root/build"
    rm -rf "$target"
    cp -a "$kept/protos" "$target"
}

has_protos() {
    local part
    for part in "${wanted[@]}"; do [ -f "$1/$source/$part" ] || return 1; done
}
