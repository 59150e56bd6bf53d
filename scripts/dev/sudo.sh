# shellcheck shell=bash disable=SC2154  # root comes from ./dev, kept from setup.sh
# Moving between root and the user who owns the clone. `sudo ./dev VERB` downloads and builds as that user, with that
# user's caches, so commands with and without sudo can follow one another in any order.

# The user who has called `sudo ./dev` in their own clone. It is empty in every other case.
owner=
if [[ ${SUDO_UID:-0} != 0 && $(id -u) = 0 && $(stat -c %u "$root") = "$SUDO_UID" ]]; then
    IFS=: read -r owner _ _ _ _ owner_home _ < <(getent passwd "$SUDO_UID") ||
        die "the user $SUDO_UID, who has called sudo, has no account"
    export XDG_CACHE_HOME=${XDG_CACHE_HOME:-$owner_home/.cache}
fi

# as_owner COMMAND..
as_owner() {
    if [ -z "$owner" ]; then
        "$@"
        return
    fi
    setpriv --reuid "$SUDO_UID" --regid "$SUDO_GID" --init-groups env HOME="$owner_home" USER="$owner" LOGNAME="$owner" "$@"
}

# Gives the owner the logs and results that root has written. Debian systems keep their own owners.
return_files_to_owner() {
    local directory
    [ -n "$owner" ] || return 0
    for directory in "$root/build" "$kept"; do
        [ -d "$directory" ] || continue
        # A parallel command may delete a file meanwhile, which must not fail this command.
        find "$directory" -xdev \( -path "$root/build/fresh" -o -path "$root/build/package-root" -o -path "$kept/*/root" \) \
            -prune -o -uid 0 -exec chown --no-dereference "$SUDO_UID:$SUDO_GID" {} + 2>/dev/null || true
    done
}

# The CLI would read the registry logins and the SSH settings of the user who has called sudo, which no test may do.
hide_caller_from_tests() { unset SUDO_USER SUDO_HOME; }

have_root() { [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; }

# announce_sudo WHY COMMAND..
announce_sudo() {
    command -v sudo >/dev/null || die "$1 needs root, and there is no sudo; run as root: ${*:2}"
    say "sudo, because $1 needs root: ${*:2}" >&2
}

# as_root WHY COMMAND..: the command finds the user's tools, and the programs that `./dev setup` has unpacked for the calling user.
as_root() {
    if [ "$(id -u)" = 0 ]; then
        "${@:2}"
        return
    fi
    announce_sudo "$@"
    sudo env PATH="$PATH:/usr/sbin:/sbin" XDG_CACHE_HOME="${kept%/*}" PYTHONDONTWRITEBYTECODE=1 "${@:2}"
}

# become_root WHY ARGUMENT..: replaces this process by `sudo ./dev ARGUMENT..`. Long commands begin with it, because sudo
# forgets a password after some minutes, when nobody is there to repeat it.
become_root() {
    [ "$(id -u)" != 0 ] || return 0
    announce_sudo "$1" ./dev "${@:2}"
    exec sudo --preserve-env --set-home env PATH="$PATH:/usr/sbin:/sbin" "$root/dev" "${@:2}"
}
