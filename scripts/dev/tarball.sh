# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The tarball for distributions without dpkg: the files of the Debian package, and scripts that install them.

tarball_file() { echo "$(package_folder)"/shoal-*-linux-*.tar.gz; }

# make_tarball DEB: beside it, with the checksums of both.
make_tarball() {
    local name top scripts
    name=shoal-$(cat "$(package_folder)/version.txt")-linux-$(target_arch)
    top=$(package_folder)/tarball/$name
    scripts=$top/files/usr/lib/shoal
    rm -rf "$(package_folder)/tarball" "$(package_folder)"/shoal-*-linux-*.tar.gz
    mkdir -p "$scripts"
    dpkg-deb -x "$1" "$top/files"
    rm -r "$top/files/usr/share/lintian"
    # The package refers to Debian's copy of the licence, and only Debian has the directory vendor-completions.
    cp LICENSE "$top/files/usr/share/doc/shoal"
    mv "$top"/files/usr/share/zsh/{vendor-completions,site-functions}
    cp cmake/package/{prerm,postrm,tarball/uninstall} "$scripts"
    cp cmake/package/{preinst,tarball/install} "$top"
    ln -s files/usr/lib/shoal/uninstall "$top/uninstall"
    tar -C "$top/.." --sort=name --owner=0 --group=0 --numeric-owner --mode=go=u,go-w -czf "$(package_folder)/$name.tar.gz" "$name"
    rm -r "$(package_folder)/tarball"
    (cd "$(package_folder)" && sha256sum "${1##*/}" "$name.tar.gz" >SHA256SUMS)
}

# What can be checked without installing it.
check_tarball() {
    local folder top file versions
    folder=$(package_folder)/tarball
    (cd "$(package_folder)" && sha256sum --quiet --check SHA256SUMS) || die 'the checksums are wrong'
    mkdir -p "$folder"
    tar -C "$folder" -xzf "$(tarball_file)"
    top=$folder/$(basename "$(tarball_file)" .tar.gz)
    for file in install preinst uninstall files/usr/bin/shoal files/usr/lib/shoal/providers/rfc2136; do
        [ -x "$top/$file" ] || die "the tarball has no executable $file"
    done
    for file in etc/shoal/agent.yaml usr/lib/systemd/system/shoal{,-containers,-drain}.service usr/lib/shoal/{prerm,postrm}; do
        cmp "$top/files/$file" "cmake/package/${file##*/}" || die "the tarball has a wrong $file"
    done
    cmp "$top/files/etc/needrestart/conf.d/shoal.conf" cmake/package/needrestart.conf ||
        die 'the tarball has a wrong configuration for needrestart'
    versions=$(readelf --version-info "$top/files/usr/bin/shoal")
    [[ $versions == *GLIBC_2* && $versions != *CURL_* ]] ||
        die "the program asks for Debian's versions of the symbols of libcurl, which other distributions lack"
    rm -r "$folder"
    say 'the tarball is complete, and the checksums match'
}
