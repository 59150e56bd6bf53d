# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Do the two commands of the README work on a machine that has nothing? A new minimal Debian says.

# test_fresh [RELEASE]
test_fresh() {
    local release=${1:-12} home=$root/build/fresh status=0
    need test
    mkdir -p "$root/build"
    new_debian_root "$release" "$home"
    # The tests of the releases come from the history.
    git bundle create -q "$root/build/fresh.bundle" HEAD
    as_root 'filling the new root' git -c advice.detachedHead=false clone -q "$root/build/fresh.bundle" "$home/shoal"
    # The npm registry may be behind a proxy whose certificate only this machine trusts.
    as_root 'filling the new root' cp -L /etc/ssl/certs/ca-certificates.crt "$home/etc/host-certificates.crt"
    as_root 'testing in the new root' scripts/machine/enter "$home" env NODE_EXTRA_CA_CERTS=/etc/host-certificates.crt \
        ${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} \
        bash -c 'cd /shoal && ./dev demo && DEV_BASE=none ./dev test' || status=1
    [ "$status" = 0 ] || die "HEAD fails on a new Debian $release; to inspect it: sudo scripts/machine/enter $home bash"
    as_root 'removing the new root' rm -rf --one-file-system "$home"
    say "test fresh: the demo and the gate pass on a new Debian $release"
}
