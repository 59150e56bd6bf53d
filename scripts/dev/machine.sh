# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# A Debian to install the package on: a folder for each release, made once and kept for every clone of the same
# user, that `./dev test deep package` copies and `./dev vm` makes a disk of.

machine_packages=systemd-sysv,dbus,udev,kmod,iproute2,openssh-server,linux-image-cloud-$(native_arch),initramfs-tools
# What the demo needs beyond the package and its dependencies.
demo_packages='busybox-static wireguard-go'
# The machine for shares has a root of its own, so that these hide no missing dependency of the package.
share_packages=nfs-kernel-server,samba,containerd,nftables,apparmor
# So has the machine for the host steps. scripts/machine/host.py defines them.
host_packages=ufw,needrestart,nftables,wireguard-tools,ca-certificates,apparmor,busybox-static
host_packages+=',?name(^docker)?depends(?name(^containerd$))' # Docker's daemon
host_steps=(upgrade cluster-upgrade neighbours oom freeze needrestart reboot)
machine_suffix=
disabled_units=()

machine_folder() { echo "$kept/machine-$1$machine_suffix"; }

# machine_root RELEASE DEB: with what DEB depends on downloaded and not installed, so that installing it needs
# no network and is yet apt's work.
machine_root() {
    local home depends
    home=$(machine_folder "$1")
    mkdir -p "$home"
    # One at a time; who comes second finds it made.
    exec 9>"$home/lock"
    flock 9
    if [ "$(cat "$home/packages" 2>/dev/null)" != "$machine_packages" ]; then new_machine_root "$1" "$home"; fi
    # Of alternatives the first, which apt takes where neither is installed.
    depends="$(dpkg-deb -f "$2" Depends | sed 's/([^)]*)//g; s/|[^,]*//g; s/,/ /g') $demo_packages"
    depends+=" $(dpkg-deb -f "$2" Recommends | tr -d ,)"
    if [ "$(cat "$home/depends" 2>/dev/null)" != "$depends" ]; then
        say "downloading what the package depends on into $home/root" >&2
        # Its own may be from another network, or was emptied by what ran in it.
        as_root 'downloading into the root' cp --remove-destination /etc/resolv.conf "$home/root/etc/resolv.conf"
        # shellcheck disable=SC2016,SC2086
        as_root_for_target 'downloading into the root' chroot "$home/root" sh -c \
            'apt-get update && apt-get install -y --download-only --no-install-recommends "$@"' \
            download $depends >"$home/download.log" 2>&1 || {
            tail -n 20 "$home/download.log" >&2
            die "could not download what the package depends on"
        }
        rm -f "$home/disk.qcow2"
        echo "$depends" >"$home/depends"
    fi
    exec 9>&-
}

# new_machine_root RELEASE FOLDER
new_machine_root() {
    say "making a Debian $1 in $2/root, once; this takes a minute or two" >&2
    rm -f "$2/packages" "$2/depends" "$2/disk.qcow2"
    new_debian_root "$1" "$2/root" "$machine_packages"
    # This system boots, and then the package must start its service.
    as_root 'filling the new root' rm "$2/root/usr/sbin/policy-rc.d"
    [ ${#disabled_units[@]} = 0 ] || as_root 'filling the new root' chroot "$2/root" systemctl -q disable "${disabled_units[@]}"
    echo "$machine_packages" >"$2/packages"
}

# vm [--arch ARCH] [RELEASE] [tunnel | shares | HOST_STEP.. [--from DEB]]
vm() {
    local release=12
    if [ "${1:-}" = --arch ]; then
        choose_arch "${2:-}"
        shift 2
    fi
    if [[ ${1:-} =~ ^[0-9]+$ ]]; then
        release=$1
        shift
    fi
    suite_of "$release" >/dev/null
    local host_arguments=()
    [[ $* =~ ^(tunnel|shares)?$ ]] || read_host_steps "$@"
    have_root || die 'the machine and its disk need root: sudo ./dev vm'
    [ "$(native_arch)" = amd64 ] || die 'the virtual machines need an amd64 host; here, run: ./dev test deep package'
    if [ -n "$cross_arch" ]; then
        [ $# = 0 ] || usage "the arm64 machine has no step '$*'"
        vm_arm64 "$release"
        return
    fi
    need vm
    package
    if [ ${#host_arguments[@]} != 0 ]; then
        use_host_machine "$release"
        run_machine "$release" host "${host_arguments[@]}"
        return
    fi
    if [ "$*" != shares ]; then run_machine "$release" "$@"; fi
    if [ "$*" != tunnel ]; then
        machine_suffix=-shares
        machine_packages+=,$share_packages
        run_machine "$release" shares
    fi
}

# read_host_steps WORD..: checks them before anything is built, and sets host_arguments.
read_host_steps() {
    local earlier=
    while [ $# != 0 ]; do
        if [ "$1" = --from ]; then
            earlier=${2:-}
            [ "$(dpkg-deb -f "$earlier" Package 2>/dev/null)" = shoal ] || usage "--from: '$earlier' is not a package of shoal"
            shift
        elif [ "$1" = host ]; then
            host_arguments+=("${host_steps[@]}")
        elif printf '%s\n' "${host_steps[@]}" | grep -qxF -- "$1"; then
            host_arguments+=("$1")
        else
            usage "vm cannot run '$1' here; it takes 'tunnel' alone, 'shares' alone, or any of: host ${host_steps[*]}"
        fi
        shift
    done
    if [[ " ${host_arguments[*]} " = *' upgrade '* ]]; then
        [ -n "$earlier" ] || usage "the step 'upgrade' needs the package of an earlier release: add --from DEB"
        host_arguments+=(--from "$(realpath "$earlier")")
    elif [ -n "$earlier" ]; then
        usage "--from applies only to the step 'upgrade'"
    fi
}

# use_host_machine RELEASE: Docker is installed, but runs only once a step has enabled it.
use_host_machine() {
    machine_suffix=-host
    machine_packages+=,$host_packages
    [ "$1" = 12 ] || machine_packages+=,docker-cli
    disabled_units=(docker.service docker.socket)
}

# vm_arm64 RELEASE: every instruction is emulated, so this only installs the package and runs one container.
vm_arm64() {
    use_arm64_machine
    package
    machine_root "$1" "$(package_file)"
    as_root_for_target 'the disk of a virtual machine' scripts/machine/disk.py "$(machine_folder "$1")"
    run_machine "$1" arm64 "$(tarball_file)"
}

use_arm64_machine() {
    need vm-arm64
    machine_suffix=-arm64
    machine_packages=${machine_packages/cloud-amd64/cloud-arm64}
    demo_packages=busybox-static
}

# run_machine RELEASE [STEP..]
run_machine() {
    machine_root "$1" "$(package_file)"
    as_root 'a virtual machine' scripts/machine/vm.py "$(machine_folder "$1")" "$(package_file)" "${@:2}"
}

# The machines of tests/install have no network, so their root has the dependencies of the package already.
ssh_host_packages=openssh-server,sudo,curl,procps,nftables,netbase,iproute2,wireguard-tools,wireguard-go,tzdata,containerd,runc,haproxy

ssh_host_root() (
    local home=$kept/ssh-host release=12
    [ "$(distribution)" = 'debian 12' ] || release=13
    mkdir -p "$home"
    exec 9>"$home/lock"
    flock 9
    [ "$(cat "$home/packages" 2>/dev/null)" != "$release $ssh_host_packages" ] || return 0
    say "making a Debian $release in $home/root, once; this takes a minute or two" >&2
    new_debian_root "$release" "$home/root" "$ssh_host_packages"
    echo "$release $ssh_host_packages" >"$home/packages"
)

# run_install_script PRESET ARGUMENT..: runs Python with the program that SHOAL names, or else with that of the preset.
run_install_script() {
    local program=${SHOAL:-$root/build/$1/cli/shoal}
    [[ $program == /* ]] || program=${OLDPWD:-$root}/$program
    [ -n "${SHOAL:-}" ] || compile "$1" shoal >&2
    [[ -f $program && -x $program ]] || usage "SHOAL names no program: $program"
    ssh_host_root
    as_root 'machines with sshd' env SHOAL="$program" SHOAL_HOST_ROOT="$kept/ssh-host/root" PYTHONDONTWRITEBYTECODE=1 \
        SHOAL_RELEASED_PACKAGE="${released_package:-}" \
        PYTHONPATH="$(install_paths)" python3 "${@:2}"
}

install_paths() { echo "$(printf '%s:' "$root"/{tests/{process,containerd},scripts/{lab,demo}})$root/scripts/play"; }

# ssh_hosts [--from RELEASE] [-- COMMAND..]
ssh_hosts() {
    if [[ ${1:-} = -h || ${1:-} = --help ]]; then
        SHOAL='' PYTHONPATH=$(install_paths) exec python3 -B "$root/tests/install/trial.py" --help
    fi
    need run >&2
    run_install_script dev "$root/tests/install/trial.py" "$@"
}
