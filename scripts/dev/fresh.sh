# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Runs the two commands of the README in a new minimal Debian, as an ordinary user who has sudo.

fresh_root=$root/build/fresh
fresh_home=/home/newcomer
fresh_tools=$fresh_home/tools

# test_fresh [RELEASE]: each order gets a system of its own. Only the compiler cache passes from the first to the second.
test_fresh() {
    local release=${1:-12} cache=$root/build/fresh-ccache times=''
    [ $# -le 1 ] || usage "test fresh takes at most one release: ${debian_releases[*]}"
    suite_of "$release" >/dev/null
    command -v micromamba >/dev/null || die 'the toolchain of the new system comes from conda-forge: install micromamba first'
    become_root 'a new Debian root' test fresh "$release"
    need run
    new_system "$release"
    as_newcomer 'in a new system' './dev test'
    as_newcomer 'after that' 'sudo ./dev demo'
    rm -rf "$cache" && mv "$fresh_root$fresh_home/.cache/ccache" "$cache"
    new_system "$release"
    in_fresh_root runuser -u newcomer -- mkdir -p "$fresh_home/.cache"
    mv "$cache" "$fresh_root$fresh_home/.cache/ccache"
    as_newcomer 'in a new system with that compiler cache' 'sudo ./dev demo'
    as_newcomer 'after that' './dev test'
    rm -rf --one-file-system "$fresh_root"
    printf '\n%s' "$times"
    say "test fresh: both commands pass in both orders on a new Debian $release, on $(processor)"
}

# new_system RELEASE: with the toolchain, the user and a clone of HEAD.
new_system() {
    new_debian_root "$1" "$fresh_root" sudo
    in_fresh_root useradd --create-home --shell /bin/bash newcomer
    chmod 700 "$fresh_root$fresh_home"
    printf '%s\n' 'newcomer ALL=(ALL) NOPASSWD: ALL' 'Defaults !fqdn' \
        'Defaults env_keep += "NODE_EXTRA_CA_CERTS http_proxy https_proxy"' >"$fresh_root/etc/sudoers.d/newcomer"
    git bundle create -q "$fresh_root/shoal.bundle" HEAD
    git -c advice.detachedHead=false clone -q "$fresh_root/shoal.bundle" "$fresh_root$fresh_home/shoal"
    in_fresh_root chown -R newcomer: "$fresh_home"
    # The registries may be behind a proxy whose certificate only this machine trusts.
    cp -L /etc/ssl/certs/ca-certificates.crt "$fresh_root/etc/host-certificates.crt"
    # The tools are in the user's home directory, where sudo does not look for programs.
    install "$(command -v micromamba)" "$fresh_root/usr/local/bin"
    run_as_newcomer "scripts/install-toolchain $fresh_tools" || die 'could not install the toolchain'
}

in_fresh_root() { scripts/machine/enter "$fresh_root" "$@"; }

# run_as_newcomer COMMAND: in the clone.
run_as_newcomer() {
    in_fresh_root runuser -u newcomer -- env PATH="$fresh_tools/bin:/usr/local/bin:/usr/bin:/bin" \
        NODE_EXTRA_CA_CERTS=/etc/host-certificates.crt MAMBA_SSL_VERIFY=/etc/host-certificates.crt \
        ${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} bash -c "cd ~/shoal && $1"
}

# as_newcomer REMARK COMMAND: adds a row to `times`. The command must leave nothing of root's in the user's home.
as_newcomer() {
    local began=$SECONDS inspect="to inspect the system: sudo scripts/machine/enter $fresh_root su - newcomer" foreign
    printf '\n== %s, %s\n' "$2" "$1"
    run_as_newcomer "$2" || die "'$2' has failed; $inspect"
    times+=$(printf '%-16s %5s s  %s' "$2" $((SECONDS - began)) "$1")$'\n'
    foreign=$(in_fresh_root find "$fresh_home" ! -user newcomer -print -quit)
    [ -z "$foreign" ] || die "'$2' has left $foreign, which the user does not own; $inspect"
}
