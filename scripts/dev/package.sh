# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The Debian package: made by CPack out of the release build, judged by lintian, tried in a new root.

# package_command [--arch ARCH]
package_command() {
    if [ $# -gt 0 ]; then
        [[ $# = 2 && $1 = --arch ]] || usage 'package takes nothing, or --arch with amd64 or arm64'
        choose_arch "$2"
    fi
    package
}

package() {
    need "${cross_arch:-package}"
    compile "$(target_preset)" package_files >&2
    rm -f "$(package_folder)"/shoal_*.deb
    (cd "$(package_folder)" && cpack -G DEB) >"$root/build/cpack.log" 2>&1 || {
        cat "$root/build/cpack.log" >&2
        die 'cpack failed'
    }
    # Notes of lower ranks are matters of taste.
    lintian --allow-root --fail-on error,warning "$(package_file)" ||
        die 'lintian reported problems in the package'
    make_tarball "$(package_file)"
    printf '%s\n' "$(package_file)" "$(tarball_file)" "$(package_folder)/SHA256SUMS"
}

package_folder() { echo "$root/build/$(target_preset)"; }

package_file() { echo "$(package_folder)"/shoal_*.deb; }

# A package needs at least the C library that it was built with.
releases_for_package() {
    if [ "$(distribution)" = 'debian 12' ]; then
        echo "${debian_releases[@]}"
        return
    fi
    say 'NOT RUN on Debian 12: only a package that is built there installs there' >&2
    echo "${debian_releases[@]:1}"
}

# try_package RELEASE package|tarball: in a new root it is installed, runs containers, and is upgraded, removed and purged.
try_package() {
    have_root || die 'installing a package into a new root needs root: sudo ./dev test deep package'
    local home=$root/build/package-root status=0 python
    machine_root "$1" "$(package_file)"
    say "Debian $1:"
    as_root 'a new root' rm -rf --one-file-system "$home"
    as_root 'filling a new root' cp -a "$(machine_folder "$1")/root" "$home"
    as_root 'filling a new root' cp "$(package_file)" "$home/shoal.deb"
    as_root 'filling a new root' cp "$(tarball_file)" "$home/shoal.tar.gz"
    as_root 'filling a new root' mkdir "$home/source"
    as_root 'filling a new root' cp -a --parents scripts tests/{process,containerd} "$home/source"
    # The demo needs this machine's Python. No other program in the root finds the libraries that come with it.
    python=$(python3 -c 'import sys; print(sys.base_prefix)')
    as_root 'filling a new root' cp -a "$python/." "$home/opt/python"
    as_root 'installing into a new root' unshare --net scripts/machine/enter "$home" \
        "/source/scripts/machine/$2_acts" || status=1
    as_root 'removing the new root' rm -rf --one-file-system "$home"
    [ "$status" = 0 ] || die "the $2 failed in a new root of Debian $1"
}
