# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Nine sets of packages, each fetched only by the verb that needs it. Nothing is ever removed, no
# service started, Docker never touched.

build_packages=(libc6-dev binutils ninja-build pkg-config ccache mold git esbuild
    libasio-dev libmsgpack-cxx-dev libsodium-dev librocksdb-dev libspdlog-dev libfmt-dev
    libcli11-dev libyaml-cpp-dev nlohmann-json3-dev libvalijson-dev libhttp-parser-dev
    libcurl4-openssl-dev libssl-dev libldns-dev libarchive-dev liblzma-dev libtomlplusplus-dev libxxhash-dev
    libnghttp2-dev libgrpc++-dev protobuf-compiler-grpc libprotobuf-dev protobuf-compiler)
# The compiler of the preset `dev`, and the files and programs that every agent and test reads.
dev_packages=(clang-22 netbase tzdata procps)
# `./dev test`
test_packages=(libgtest-dev libgmock-dev librapidcheck-dev)
# What the nodes of the demo and of the playground run.
run_packages=(nftables wireguard-tools wireguard-go iproute2 iptables curl
    containerd runc busybox-static restic openssl mmdebstrap debian-archive-keyring)
# What the gate, the lint and the deep tests need besides.
ci_packages=(valgrind libclang-rt-22-dev clang-tidy-22 clang-format-22 shellcheck rsync xfsprogs bind9-dnsutils e2fsprogs
    musl-tools openssh-client chromium-headless-shell fonts-dejavu-core knot-dnsutils jq)
bench_packages=(iproute2)
client_image_packages=(busybox-static ca-certificates git)
# Making and judging the Debian package; the root it is tried in.
package_packages=(dpkg-dev file lintian mmdebstrap "${client_image_packages[@]}")
# The cross compiler, its linker, and the emulator that runs what it builds. The libraries are unpacked (arm64.sh).
arm64_packages=(clang-22 binutils-aarch64-linux-gnu qemu-user debian-archive-keyring)
# A machine to install it on.
vm_packages=(qemu-system-x86 qemu-utils seabios openssh-client e2fsprogs iproute2 busybox-static)
arm64_vm_packages=(qemu-system-arm qemu-utils openssh-client e2fsprogs iproute2)
# What makes the disk of an arm64 machine. It is only unpacked: installed, it would run every arm64 program of this machine.
emulator_packages=(qemu-user-static)
# Never installed (their dependencies are a hundred packages of Go), only unpacked for their protos.
proto_packages=(golang-github-containerd-containerd-dev golang-github-containerd-cgroups-dev)

# The following come from Debian 12 on every distribution, so that tests meet the same programs everywhere.
# What the released binaries load (tests/fixtures/released).
released_packages=(librocksdb7.8 libfmt9 libspdlog1.10 libyaml-cpp0.7 libabsl20220623 libre2-9
    libgrpc29 libgrpc++1.51 libprotobuf32)
# What shoal is measured beside. Installed, it would listen from the machine's next start on.
peer_packages=(serf etcd-server wrk libluajit-5.1-2 dnsperf unbound libunbound8 libevent-2.1-7 libhiredis0.14 libnghttp2-14)
keepalived_packages=(keepalived libglib2.0-0 libnl-3-200 libnl-genl-3-200 libsnmp40 libpci3 libsensors5 libwrap0 libnsl2 libperl5.36)
# Docker, for the tests of the guard against its containers; likewise.
docker_daemon_package='?and(?name(^docker),?depends(?name(^containerd$)))'
engine_packages=("$docker_daemon_package" libdevmapper1.02.1)
# What images are pulled from in tests; likewise.
registry_packages=(docker-registry)
# The SFTP server for the tests of backups; likewise.
sshd_packages=(openssh-server libwrap0 libnsl2 libssl3 libnss-wrapper)
# What builds images in tests. Installed, it would replace parts of the machine.
builder_packages=(buildah golang-github-containers-common libgpgme11 libassuan0 libgpg-error0 libdevmapper1.02.1)
# Programs that look for services, as they are. Installed, some would begin to serve.
client_packages=(prometheus victoria-metrics python3-consul python3-h2 python3-hpack python3-hyperframe
    haproxy liblua5.3-0 libopentracing1 libopentracing-c-wrapper0
    python3-requests python3-six python3-urllib3 python3-certifi python3-chardet python3-idna)
# The proxy of the gateway, and an ACME server for its tests; likewise.
gateway_packages=(haproxy liblua5.3-0 libopentracing1 libopentracing-c-wrapper0 pebble)
# Users of Debian 13 have another major version of HAProxy.
haproxy_packages_13=(haproxy libjemalloc2 liblua5.4-0 libopentracing1 libopentracing-c-wrapper0t64)
# The name server for the tests of providers; likewise.
knot_packages=(knot libknot13 libdnssec9 libzscanner4 liburcu8 liblmdb0 libxdp1 libbpf1)

is_supported() { [[ "$(distribution) $(uname -m)" =~ ^debian\ (12|13)\ (x86_64|aarch64)$ ]]; }

has_apt() { command -v apt-get >/dev/null && command -v dpkg-query >/dev/null; }

# warn_of_distribution SET
warn_of_distribution() {
    say "warning: this is $(distribution) on $(uname -m); shoal is built on Debian 12 and 13, on amd64 or arm64."
    say "The set '$1' needs what these packages of Debian contain:"
    packages_of "$1" | xargs | fold -s -w 100 | sed 's/^/  /'
    say "The build also needs the sources of containerd 1.7 and its cgroups 3.0, for their .proto files, in"
    say "  build/protos/$proto_folder/{containerd,cgroups}"
} >&2

packages_of() {
    case $1 in
        build) printf '%s\n' "${build_packages[@]}" ;;
        test) printf '%s\n' "${build_packages[@]}" "${dev_packages[@]}" "${test_packages[@]}" ;;
        run) printf '%s\n' "${build_packages[@]}" "${dev_packages[@]}" "${run_packages[@]}" ;;
        ci) packages_of run && printf '%s\n' "${test_packages[@]}" "${ci_packages[@]}" "${package_packages[@]}" ;;
        package) printf '%s\n' "${build_packages[@]}" "${package_packages[@]}" ;;
        arm64) printf '%s\n' "${build_packages[@]}" "${package_packages[@]}" "${arm64_packages[@]}" ;;
        vm) printf '%s\n' "${build_packages[@]}" "${package_packages[@]}" "${vm_packages[@]}" ;;
        vm-arm64) packages_of arm64 && printf '%s\n' "${arm64_vm_packages[@]}" ;;
        bench) printf '%s\n' "${build_packages[@]}" "${bench_packages[@]}" ;;
        *) usage "no set '$1'; there are build, test, run, ci, package, arm64, vm, vm-arm64 and bench" ;;
    esac
}

# Without apt nothing is known to be missing: CMake and the tests then name what they cannot find.
missing_of() {
    local installed
    has_apt || return 0
    installed=$(dpkg-query -W -f='${db:Status-Status} ${Package} ${Provides}\n' |
        sed -n 's/^installed //p' | tr -s ', ' '\n')
    packages_of "$1" | awk '!seen[$0]++' | grep -vxFf <(echo "$installed") || true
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

# Another distribution may have a package under another name.
install_available() {
    local package available=()
    for package in "$@"; do
        if is_supported || apt-cache policy "$package" | grep -E 'Candidate: [0-9]' >/dev/null; then
            available+=("$package")
        else
            say "warning: there is no package $package here; install its equivalent" >&2
        fi
    done
    [ ${#available[@]} = 0 ] || install_quietly "${available[@]}" || die "apt-get could not install: ${available[*]}"
}

setup() {
    local wanted=${1:-build} missing
    [ $# -le 1 ] || usage 'setup takes one set'
    packages_of "$wanted" >/dev/null
    is_supported || warn_of_distribution "$wanted"
    if ! has_apt; then
        say "setup $wanted: there is no apt here, so nothing was installed; install the equivalents" >&2
        return
    fi
    missing=$(missing_of "$wanted")
    if [ -z "$missing" ]; then
        say "setup $wanted: no package is missing"
    else
        say "setup $wanted installs:"
        # shellcheck disable=SC2001
        sed 's/^/  /' <<<"$missing"
        # shellcheck disable=SC2086
        install_quietly $missing || {
            as_root 'refreshing the package lists' apt-get update -o DPkg::Lock::Timeout=600
            # shellcheck disable=SC2086
            install_available $missing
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
    if [ -n "$owner" ]; then
        as_owner "$root/dev" unpack "$1"
        return
    fi
    page_packages "$1"
    has_apt || return 0
    protos
    case $1 in
        arm64) arm64_libraries ;;
        vm-arm64)
            arm64_libraries
            [ -x "$static_emulator" ] || unpack "$kept/emulator" "${emulator_packages[@]}"
            ;;
        run) gateway_programs ;;
        bench)
            peers
            gateway_programs
            ;;
        ci)
            python_linters
            released_libraries
            registry_server
            sftp_server
            knot_server
            image_builder
            docker_engine
            service_clients
            gateway_programs
            ;;
    esac
}

# What was fetched once serves every clone of the same user.
kept=${XDG_CACHE_HOME:-$HOME/.cache}/shoal

# unpack FOLDER PACKAGE..: of Debian 12.
unpack() { unpack_with download_from_debian_12 "$@"; }

download_from_here() { apt_as_caller download "$@"; }

# unpack_with DOWNLOAD FOLDER PACKAGE..
unpack_with() {
    local download=$1 target=$2 part
    shift 2
    say "unpacking into $target, not installing: $*"
    rm -rf "$target" && mkdir -p "$target/debs"
    (cd "$target/debs" && "$download" "$@") ||
        die "could not download $*; try: apt-get update"
    for part in "$target"/debs/*.deb; do dpkg -x "$part" "$target"; done
    rm -rf "$target/debs"
}

serf=$kept/peers/usr/bin/serf

peers() {
    if [ ! -x "$serf" ] || [ ! -x "$kept/peers/usr/bin/etcd" ]; then unpack "$kept/peers" "${peer_packages[@]}"; fi
    [ -x "$kept/keepalived/usr/sbin/keepalived" ] || unpack "$kept/keepalived" "${keepalived_packages[@]}"
}

docker_engine() {
    [ -x "$kept/engine/usr/sbin/dockerd" ] || unpack "$kept/engine" "${engine_packages[@]}"
}

python_linters() {
    local wanted=$root/scripts/dev/linters.txt
    # The environment stops working when its interpreter is removed.
    cmp -s "$wanted" "$kept/linters/linters.txt" && [ -x "$kept/linters/bin/python3" ] && return
    say "fetching into $kept/linters: the Python linters"
    python3 -m venv --clear "$kept/linters"
    "$kept/linters/bin/pip" install --quiet --requirement "$wanted" || die 'pip could not fetch them'
    cp "$wanted" "$kept/linters"
}

released_libraries() {
    [ -d "$kept/released/usr" ] || unpack "$kept/released" "${released_packages[@]}"
}

registry_server() {
    [ -x "$kept/registry/usr/bin/docker-registry" ] || unpack "$kept/registry" "${registry_packages[@]}"
}

sftp_server() {
    [ -x "$kept/sshd/usr/sbin/sshd" ] || unpack "$kept/sshd" "${sshd_packages[@]}"
}

knot_server() {
    [ -x "$kept/knot/usr/sbin/knotd" ] || unpack "$kept/knot" "${knot_packages[@]}"
}

service_clients() {
    npm_packages "$root/tests/process/npm" "$kept/npm" 'the clients of the compatible APIs'
    [ -d "$kept/clients/usr/lib/python3/dist-packages/h2" ] || unpack "$kept/clients" "${client_packages[@]}"
}

# The agents of tests and of the playground find this HAProxy in their PATH.
gateway_programs() {
    local target=$kept/gateway proxy=$kept/gateway
    [ ! -x "$target/bin/haproxy" ] || return 0
    unpack "$target" "${gateway_packages[@]}"
    if [ "$(distribution)" = 'debian 13' ]; then
        proxy=$target/debian-13
        unpack_with download_from_here "$proxy" "${haproxy_packages_13[@]}"
    fi
    mkdir "$target/bin"
    printf '#!/bin/sh\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$proxy/usr/lib/$(uname -m)-linux-gnu" \
        "$proxy/usr/sbin/haproxy" >"$target/bin/haproxy"
    chmod +x "$target/bin/haproxy"
}

# page_packages SET: what the web page is made of (ui/package-lock.json). Only the set `ci` needs its checkers.
page_packages() {
    local target options=()
    target=$kept/ui-$(sha256sum <"$root/ui/package-lock.json" | cut -c1-16)
    if [ "$1" != ci ] && [ ! -e "$target/whole" ]; then
        target+=-build options=(--omit=dev)
    fi
    npm_packages "$root/ui" "$target" 'the packages of the web page' "${options[@]}"
    [ "$(readlink "$root/ui/node_modules")" = "$target/node_modules" ] ||
        ln -sfn "$target/node_modules" "$root/ui/node_modules"
}

# npm_packages SOURCE TARGET WHAT [OPTION..]: from the npm registry, with the exact versions of everything below them.
npm_packages() {
    local wanted=$1 target=$2
    cmp -s "$wanted/package-lock.json" "$target/package-lock.json" && [ -e "$target/whole" ] && return
    say "fetching into $target: $3"
    rm -rf "$target" && mkdir -p "$target" && cp "$wanted"/package*.json "$target"
    (cd "$target" && npm ci --ignore-scripts --no-audit --no-fund "${@:4}" >/dev/null) || die 'npm could not fetch them'
    touch "$target/whole"
}

image_builder() {
    [ -x "$kept/buildah/usr/bin/buildah" ] || unpack "$kept/buildah" "${builder_packages[@]}"
}

proto_folder=usr/share/gocode/src/github.com/containerd

# containerd's protos, taken out of this distribution's packages. CMake never touches the network.
protos() {
    local target=$root/build/protos
    has_protos "$target" && return 0
    if ! has_protos "$kept/protos"; then
        unpack_with download_from_here "$kept/protos" "${proto_packages[@]}"
        has_protos "$kept/protos" || die "the protos are not where they should be: $kept/protos/$proto_folder"
    fi
    mkdir -p "$root/build"
    rm -rf "$target"
    cp -a "$kept/protos" "$target"
}

has_protos() {
    [ -f "$1/$proto_folder/containerd/api/services/tasks/v1/tasks.proto" ] && [ -d "$1/$proto_folder/cgroups" ]
}
