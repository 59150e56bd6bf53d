# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The Debian package: made by CPack out of the release build, judged by lintian, tried in a new root.

package() {
    need package
    compile release package_files >&2
    rm -f "$root"/build/release/shoal_*.deb
    (cd "$root/build/release" && cpack -G DEB) >"$root/build/cpack.log" 2>&1 || {
        cat "$root/build/cpack.log" >&2
        die 'cpack failed'
    }
    # Notes of lower ranks are matters of taste.
    lintian --allow-root --fail-on error,warning "$(package_file)" ||
        die 'lintian reported problems in the package'
    say "$(package_file)"
}

package_file() { echo "$root"/build/release/shoal_*.deb; }

# A package needs at least the C library that it was built with.
releases_for_package() {
    if [ "$(distribution)" = 'debian 12' ]; then
        echo "${debian_releases[@]}"
        return
    fi
    say 'NOT RUN on Debian 12: only a package that is built there installs there' >&2
    echo "${debian_releases[@]:1}"
}

# try_package RELEASE DEB: in a new root it is installed, runs containers, and is upgraded, removed and purged.
try_package() {
    have_root || die 'installing a package into a new root needs root: sudo ./dev test deep package'
    local home=$root/build/package-root status=0
    machine_root "$1" "$2"
    say "Debian $1:"
    as_root 'a new root' rm -rf --one-file-system "$home"
    as_root 'filling a new root' cp -a "$(machine_folder "$1")/root" "$home"
    as_root 'filling a new root' cp "$2" "$home/shoal.deb"
    as_root 'filling a new root' mkdir "$home/source"
    as_root 'filling a new root' cp -a --parents scripts tests/{process,containerd} "$home/source"
    as_root 'installing into a new root' unshare --net scripts/machine/enter "$home" \
        /source/scripts/machine/package_acts || status=1
    as_root 'removing the new root' rm -rf --one-file-system "$home"
    [ "$status" = 0 ] || die "the package failed in a new root of Debian $1"
}
