# shellcheck shell=sh disable=SC2154  # The variables come from install.sh.
# The steps that HostShell runs as root. The program sends this text after that of install.sh.

# Prints the status of the agent, or nothing on a machine that has neither an agent nor a cluster's data.
step_status() {
    # An installation continues after its command has lost the connection.
    [ ! -d "$cache" ] || flock "$cache" true
    local_shoal status -o json 2>/dev/null && return
    data=$(shoal agent --print-config 2>/dev/null | sed -n 's/^data-dir: //p')
    [ ! -e "${data:=/var/lib/shoal}/cluster.yaml" ] ||
        fail "$data belongs to a cluster, but no agent answers there; see: journalctl -u shoal" 6
}

# step_choose SHA256SUMS INSTALL_SCRIPT: prints the name of the file that this machine needs.
step_choose() {
    clear_incoming
    printf %s "$1" >"$incoming/SHA256SUMS"
    printf %s "$2" >"$incoming/install.sh"
    ! cmp -s "$incoming/SHA256SUMS" "$cache/failed" ||
        fail "this release has failed there before; to try it again, delete $cache/failed on that node" 6
    choose_file
    echo "$file"
}

# step_upload FILE SIZE: its last line is the version, and whether that program runs already.
step_upload() {
    head -c "$2" <&3 >"$incoming/$1"
    verify
    if is_installed; then echo "$version running"; else echo "$version new"; fi
}

step_discard() { rm -rf "$incoming"; }

# It runs in a unit of its own, so that a lost connection cannot interrupt dpkg.
# The start of a oneshot service lasts until it has ended. Unlike --wait, that needs no D-Bus.
step_install() {
    : >"$cache/install.log"
    systemd-run --quiet --service-type=oneshot --collect --unit=shoal-install \
        flock --close "$cache" sh -c "sh $incoming/install.sh $incoming >$cache/install.log 2>&1" ||
        fail "$(tail -n 15 "$cache/install.log")" 4
}

# step_configure idle|member 'KEY: VALUE'..: replaces these settings. A member must have them already.
step_configure() {
    state=$1 config=/etc/shoal/agent.yaml
    shift
    trap 'rm -f $config.new' EXIT
    cp -p $config $config.new
    keys=$(printf '%s\n' "$@" | cut -d : -f 1 | paste -sd '|')
    awk -v keys="^($keys) *:" '/^[a-z]/ { replaced = $0 ~ keys } !replaced || /^#/' $config >$config.new
    printf '%s\n' "$@" >>$config.new
    wanted=$(shoal agent --config $config.new --print-config) || fail '--name, --advertise or --label is not valid' 2
    if [ "$state" = idle ]; then
        sync $config.new
        mv $config.new $config
        sync /etc/shoal
        systemctl restart shoal.service || fail "$(journalctl -u shoal -n 5 --no-pager -o cat)" 4
    elif [ "$wanted" != "$(shoal agent --print-config)" ]; then
        fail "it is in the cluster already, with other settings; change them in its $config" 6
    fi
}

# Prints only the warnings, unless a check fails.
step_doctor() {
    report=$(local_shoal doctor) || fail "$report"
    printf '%s\n' "$report" | sed -n '/^agent /d; s/^\([^ ]*\)  *warning  */\1: /p'
}

# step_join ADDRESS TOKEN: printf is built into the shell, so the token is not an argument of any process.
step_join() { printf '%s\n' "$2" | local_shoal join -q --token-file - -- "$1"; }

# step_diagnose OLD_VERSION: it is empty if an earlier command has installed the new one.
step_diagnose() {
    echo 'The log of its agent ends with:'
    journalctl -u shoal -n 15 --no-pager -o cat | sed 's/^/  /'
    echo 'To go back, read "Downgrade" in /usr/share/doc/shoal/start/upgrade.md.gz, and run on that node:'
    # An installation that has failed has not replaced the kept release.
    kept=$cache
    if [ ! -d "$incoming" ]; then
        kept=$cache/previous
        # A repeated command would not know which replicas were healthy before, and could go on to the next node.
        [ -z "$1" ] || { cp "$cache/SHA256SUMS" "$cache/failed" && sync "$cache/failed" "$cache"; }
    fi
    if grep -qsF -- "$1-" "$kept/SHA256SUMS"; then
        echo "  sudo sh $kept/install.sh --allow-downgrade"
    else
        echo "  sudo dpkg --install --force-confold shoal_${1:-PREVIOUS}-1_*.deb    # or that tarball's install script"
    fi
}
