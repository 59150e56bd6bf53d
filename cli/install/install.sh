#!/bin/sh
# Installs or upgrades shoal on this machine, and keeps the release in /var/cache/shoal.
# `shoal node add` and `shoal cluster upgrade` use the same functions, and the exit codes are those of shoal.
set -eu
umask 022
export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/sbin:/usr/local/bin

usage='usage: sudo sh install.sh [--allow-downgrade] [DIRECTORY | https://URL]
The default is the directory of this script.'
cache=/var/cache/shoal
incoming=$cache/incoming
allow_downgrade=

# fail MESSAGE [EXIT_CODE]
fail() {
    printf '%s\n' "$1" >&2
    exit "${2:-1}"
}

digest() { sha256sum "$1" 2>/dev/null | cut -d ' ' -f 1; }

# Two builds can have the same version, so programs are compared by their content.
running_digest() { digest "/proc/$(systemctl show --property=MainPID --value shoal.service)/exe"; }

# Runs a command of shoal at the agent of this machine, whichever context root has selected.
local_shoal() {
    socket=$(shoal agent --print-config 2>/dev/null | sed -n 's/^socket: //p')
    SHOAL_ADDR=unix://${socket:-/run/shoal/shoal.sock} shoal "$@"
}

listed_files() { sed -n 's/^[0-9a-f]\{64\}  \([a-z][A-Za-z0-9+._~-]*\)$/\1/p' "$1/SHA256SUMS"; }

clear_incoming() {
    rm -rf $incoming
    mkdir -p $incoming
}

# Sets `arch`, and `file` to the name of the package or tarball for this machine.
choose_file() {
    [ -d /run/systemd/system ] || fail 'this machine does not run systemd'
    arch=$(uname -m | sed 's/^x86_64$/amd64/; s/^aarch64$/arm64/')
    pattern="shoal-.*-linux-$arch\\.tar\\.gz" kind=tarball
    if command -v apt-get >/dev/null && [ ! -e /usr/lib/shoal/installed ]; then
        arch=$(dpkg --print-architecture)
        pattern="shoal_.*_$arch\\.deb" kind=package
    fi
    file=$(listed_files $incoming | grep -x "$pattern") || fail "the release has no $kind for $arch"
    [ "$(echo "$file" | wc -l)" = 1 ] || fail "SHA256SUMS lists more than one $kind for $arch"
}

# download URL FILE: AppArmor may forbid curl to write into the cache, even through an inherited descriptor.
download() {
    { curl -fsSL --proto =https --speed-time 60 "$1" || touch "$2.failed"; } | cat >"$2" && [ ! -e "$2.failed" ]
}

# fetch SOURCE FILE
fetch() {
    case $1 in
        https://*) download "$1/$2" "$incoming/$2" ;;
        *://*) fail 'the URL of a release must start with https://' 2 ;;
        *) cat -- "$1/$2" >"$incoming/$2" ;;
    esac || fail "cannot read $1/$2"
}

fetch_release() {
    clear_incoming
    fetch "$1" SHA256SUMS
    choose_file
    # The other files of a directory let `shoal node add` install other kinds of machines.
    for name in $(listed_files $incoming); do
        if [ "$name" = "$file" ] || [ "$name" = install.sh ] || [ -f "$1/$name" ]; then fetch "$1" "$name"; fi
    done
}

# Sets `version`, and `program` to the path of the unpacked program.
unpack() {
    unpacked=$(mktemp -d $incoming/.unpacked.XXXXXX)
    trap 'rm -rf "$unpacked"' EXIT
    if [ "$kind" = package ]; then
        dpkg-deb -x "$incoming/$file" "$unpacked/files" || fail "$file cannot be unpacked"
        [ "$(dpkg-deb -f "$incoming/$file" Architecture)" = "$arch" ] || fail "$file is not a package for $arch"
        version=$(dpkg-deb -f "$incoming/$file" Version | sed 's/-[^-]*$//')
    else
        tar -xzf "$incoming/$file" -C "$unpacked" --strip-components=1 || fail "$file cannot be unpacked"
    fi
    program=$unpacked/files/usr/bin/shoal
}

# Checks the file without changing the installation. Sets `version` and `new_digest`.
verify() {
    choose_file
    grep -qxF "$(digest "$incoming/$file")  $file" $incoming/SHA256SUMS || fail "$file is damaged: its checksum is wrong"
    unpack
    new_digest=$(digest "$program")
    # Before the first installation of the package, the program may lack its libraries.
    [ "$kind" = tarball ] || [ -e /usr/bin/shoal ] || return 0
    "$program" agent --print-config >/dev/null ||
        fail "the program in $file does not run on this machine, or refuses /etc/shoal/agent.yaml"
    version=$("$program" --version | cut -d ' ' -f 2)
    installed=$(shoal --version 2>/dev/null | cut -d ' ' -f 2)
    [ -n "$allow_downgrade" ] || printf '%s\n' "${installed%.g*}" "${version%.g*}" | sort -CV ||
        fail "$version is older than the installed $installed; only 'install.sh --allow-downgrade' goes back" 6
}

is_installed() {
    [ "$(digest /usr/bin/shoal)" = "$new_digest" ] && [ "$(running_digest)" = "$new_digest" ] || return 1
    [ "$kind" = package ] || return 0
    [ "$(dpkg-query -W -f '${db:Status-Status} ${Version}' shoal)" = "installed $(dpkg-deb -f "$incoming/$file" Version)" ]
}

# apt waits only for the locks of dpkg. This also waits 5 minutes for those of the lists and of the downloads.
apt_get() {
    for attempt in $(seq 150); do
        status=0
        apt-get "$@" </dev/null 2>"$unpacked/apt-errors" || status=$?
        [ "$status" != 0 ] || break
        grep -qE 'Could not get lock .*/(lists|archives)/lock' "$unpacked/apt-errors" || break
        [ "$attempt" != 1 ] || echo 'waiting for another apt process'
        sleep 2
    done
    cat "$unpacked/apt-errors" >&2
    return "$status"
}

# It removes no package, such as Docker's, keeps agent.yaml, and does not let needrestart restart other services.
apt_install() {
    export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
    apt_get install -qq --no-remove --reinstall --allow-downgrades \
        -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"
}

install_file() {
    if [ "$kind" = tarball ]; then
        "$unpacked/install"
        return
    fi
    # A new machine often has old package lists, or none.
    if [ ! -e /usr/bin/shoal ] || ! apt_install --download-only "$incoming/$file" >/dev/null 2>&1; then
        apt_get update -qq || true
    fi
    # This dependency recommends a kernel, which apt would install wherever the kernel is not Debian's own.
    command -v wg >/dev/null || apt_install --no-install-recommends --mark-auto wireguard-tools
    apt_install "$incoming/$file"
}

keep_release() {
    sync $incoming/*
    if [ -e $cache/SHA256SUMS ] && [ "$(digest "$cache/$file")" != "$(digest "$incoming/$file")" ]; then
        rm -rf $cache/previous
        mkdir $cache/previous
        find $cache -maxdepth 1 -type f ! -name install.log ! -name failed -exec mv -t $cache/previous {} +
    fi
    mv $incoming/* $cache
    rm -rf $incoming
    sync $cache
}

# apt reports success even if the agent has not started.
wait_for_agent() {
    [ "$(running_digest)" = "$new_digest" ] || systemctl restart shoal.service || true
    for _ in $(seq 20); do
        if local_shoal version --timeout 2s >/dev/null 2>&1 && [ "$(running_digest)" = "$new_digest" ]; then return; fi
        sleep 1
    done
    fail "shoal $version is installed, but shoal.service does not run it; see: journalctl -u shoal" 4
}

main() {
    if [ "${1:-}" = --allow-downgrade ]; then
        allow_downgrade=yes
        shift
    fi
    case $#:${1:-} in
        1:-h | 1:--help) echo "$usage" && return ;;
        0: | 1:[!-]*) source=${1:-$(dirname "$0")} ;;
        *) fail "$usage" 2 ;;
    esac
    [ "$(id -u)" = 0 ] || fail "this needs root: sudo sh $0 $*"
    [ "$source" = $incoming ] || fetch_release "${source%/}"
    verify
    install_file || fail "the installation of $file failed"
    keep_release
    wait_for_agent
    echo "shoal $version is installed, and its agent runs"
    if local_shoal status -o json 2>/dev/null | grep -q '^  "state": "idle"'; then
        echo 'To create a cluster, run: sudo shoal init'
    fi
}

[ -n "${shoal_functions_only:-}" ] || main "$@"
