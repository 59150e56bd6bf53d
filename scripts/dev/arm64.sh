# shellcheck shell=bash disable=SC2154  # root comes from ./dev, kept from setup.sh
# Building for arm64 on an amd64 machine: the option --arch, and the libraries to link with.

# The architecture to build for, by Debian's name. It is empty for this machine's own.
cross_arch=

# cmake/arm64.cmake uses the same path.
sysroot=$kept/sysroot-arm64

# shellcheck disable=SC2034  # debian.sh uses it
static_emulator=$kept/emulator/usr/bin/qemu-aarch64-static

native_arch() { uname -m | sed 's/^x86_64$/amd64/; s/^aarch64$/arm64/'; }

target_arch() { echo "${cross_arch:-$(native_arch)}"; }

# The preset that builds what is shipped for the chosen architecture.
target_preset() { echo "${cross_arch:-release}"; }

# choose_arch ARCH
choose_arch() {
    case "$(native_arch) $1" in
        'amd64 amd64' | 'arm64 arm64') cross_arch= ;;
        'amd64 arm64') cross_arch=arm64 ;;
        *' amd64' | *' arm64') usage "there is no cross build for $1 on $(native_arch); build on an $1 machine" ;;
        *) usage "--arch takes 'amd64' or 'arm64'" ;;
    esac
}

# GCC's C++ library for arm64 comes from conda-forge, because Debian's is too old.
arm64_libraries() {
    arm64_sysroot
    conda_environment "$kept/gcc-arm64" {libgcc,libstdcxx}-devel_linux-aarch64=16
}

# The libraries of the sets `build` and `test`, and the programs of the client image, for arm64. They are unpacked, because several of them cannot be
# installed for two architectures. They come from this machine's release, so that they match its protoc.
arm64_sysroot() {
    local libraries wanted
    mapfile -t libraries < <(printf '%s\n' "${build_packages[@]}" | grep -E '.-dev$')
    libraries+=(libgtest-dev libgmock-dev librapidcheck-dev "${client_image_packages[@]}")
    wanted="$(distribution): ${libraries[*]}"
    [ "$(cat "$sysroot/contents" 2>/dev/null)" != "$wanted" ] || return 0
    [ "$(native_arch)" = amd64 ] || die 'the set arm64 is for cross builds on amd64; ./dev package builds for this machine'
    is_supported || die 'a cross build needs Debian 12 or 13; elsewhere, build on an arm64 machine'
    say "unpacking into $sysroot, not installing: the arm64 versions of ${libraries[*]}"
    rm -rf "$sysroot"
    download_for_arm64 "$sysroot/apt" "${libraries[@]}" || die 'could not download the libraries for arm64'
    unpack_with_database "$sysroot" "$sysroot"/apt/cache/archives/*.deb
    rm -rf "$sysroot/apt"
    echo "$wanted" >"$sysroot/contents"
}

# download_for_arm64 FOLDER PACKAGE..: with all dependencies, into FOLDER/cache/archives. apt keeps its state in
# FOLDER, so this machine's apt and dpkg learn of no other architecture.
download_for_arm64() {
    local state=$1 release
    release=$(distribution)
    local options=(-o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Debug::NoLocking=1
        -o "Dir::Etc::SourceList=$state/sources.list" -o "Dir::Etc::SourceParts=$state/none"
        -o "Dir::State=$state" -o "Dir::State::Lists=$state/lists" -o "Dir::Cache=$state/cache" -o Dir::State::Status=/dev/null)
    mkdir -p "$state"/{lists/partial,none,cache/archives/partial}
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $(debian_mirror) $(suite_of "${release#* }") main" \
        >"$state/sources.list"
    apt_as_caller update "${options[@]}" &&
        apt_as_caller install "${options[@]}" --download-only --no-install-recommends "${@:2}"
}

# unpack_with_database FOLDER DEB..: no script of a package runs. The database of dpkg in FOLDER lists the files by
# their paths on this machine, so that dpkg-shlibdeps and cmake/package/notices find the package of a library.
unpack_with_database() {
    local folder=$1 database=$1/var/lib/dpkg deb name part link
    mkdir -p "$database/info"
    for deb in "${@:2}"; do
        name=$(dpkg-deb -f "$deb" Package)
        dpkg-deb -X "$deb" "$folder" | sed -n "s|^\.\(/.*[^/]\)$|$folder\1|p" >"$database/info/$name.list"
        dpkg-deb -e "$deb" "$database/control"
        for part in shlibs symbols; do
            [ ! -e "$database/control/$part" ] || mv "$database/control/$part" "$database/info/$name.$part"
        done
        rm -r "$database/control"
        dpkg-deb -f "$deb" Package Version Architecture Maintainer Description >>"$database/status"
        printf 'Status: install ok installed\n\n' >>"$database/status"
    done
    # Debian 13 has these libraries in /usr/lib, and an absolute link would lead out of the folder.
    [ -e "$folder/lib" ] || ln -s usr/lib "$folder/lib"
    find "$folder" -type l -lname '/*' | while read -r link; do ln -sfnr "$folder$(readlink "$link")" "$link"; done
}
