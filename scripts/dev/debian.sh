# shellcheck shell=bash disable=SC2154  # root comes from ./dev, cross_arch and static_emulator from arm64.sh
# Debian's releases, whichever this machine runs: new roots of them, and their packages.

debian_releases=(12 13)

# Prints "debian 12", "ubuntu 24.04" or the like.
distribution() (
    # shellcheck disable=SC1090
    [ ! -r "${DEV_OS_RELEASE:=/etc/os-release}" ] || . "$DEV_OS_RELEASE"
    echo "${ID:-unknown} ${VERSION_ID:-}"
)

suite_of() {
    case $1 in
        12) echo bookworm ;;
        13) echo trixie ;;
        *) usage "there is no root of Debian '$1'; there are: ${debian_releases[*]}" ;;
    esac
}

# debian_mirror [debian-security]: the archive that this machine itself uses, or Debian's.
debian_mirror() {
    local archive=${1:-debian} mirror
    # shellcheck disable=SC2016  # apt expands it
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 2>/dev/null |
        grep -E "/$archive/?$" | head -n 1 || true)
    echo "${mirror:-http://deb.debian.org/$archive}"
}

# as_root_for_target WHY COMMAND..: like as_root, and the command can start programs of the chosen architecture.
as_root_for_target() {
    as_root "$1" ${cross_arch:+"$root/scripts/machine/emulate.py" "$static_emulator"} "${@:2}"
}

# new_debian_root RELEASE FOLDER [PACKAGE,..]: a minimal system that reaches the archive as this machine does.
# It is disposable, so dpkg does not wait for the disk, and no service starts in it. Debian 12 has clang 22 only
# among its security updates.
new_debian_root() {
    local suite proxies
    suite=$(suite_of "$1") || exit
    proxies=$(apt-config dump Acquire::http::Proxy Acquire::https::Proxy)
    as_root 'a new Debian root' rm -rf --one-file-system "$2"
    as_root_for_target 'a new Debian root' mmdebstrap --quiet --variant=minbase --include="ca-certificates${3:+,$3}" \
        ${cross_arch:+--architectures="$cross_arch" --skip=check/qemu} \
        --dpkgopt=force-unsafe-io --skip=cleanup/apt ${proxies:+--aptopt="$proxies"} \
        "$suite" "$2" "deb $(debian_mirror) $suite main" "deb $(debian_mirror debian-security) $suite-security main" ||
        die "could not make a Debian $1 in $2"
    printf '#!/bin/sh\nexit 101\n' | as_root 'a new Debian root' install /dev/stdin "$2/usr/sbin/policy-rc.d"
}

download_from_debian_12() { download_from_debian 12 "$@"; }

download_from_debian_13() { download_from_debian 13 "$@"; }

# download_from_debian RELEASE PACKAGE..: into the current folder.
download_from_debian() {
    local release=$1 lists=$kept/apt-$1 options=()
    shift
    if [ "$(distribution)" != "debian $release" ]; then
        options=(-o "Dir::Etc::SourceList=$lists/sources.list" -o "Dir::Etc::SourceParts=$lists/none"
            -o "Dir::State::Lists=$lists" -o "Dir::Cache=$lists/cache" -o Dir::State::Status=/dev/null)
        mkdir -p "$lists"/{partial,none,cache}
        echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_mirror)" \
            "$(suite_of "$release") main" >"$lists/sources.list"
        apt_as_caller update "${options[@]}" -o APT::Get::List-Cleanup=false || return
    fi
    apt_as_caller download "${options[@]}" "$@"
}

# apt warns if its own user cannot write to the folder.
apt_as_caller() { apt-get -qq -o APT::Sandbox::User="$(id -un)" "$@"; }
