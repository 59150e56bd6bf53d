# shellcheck shell=bash disable=SC2154  # root comes from ./dev, kept from setup.sh
# A cluster to try things on. SHOAL names another program than the one built here.

play() {
    case ${1:-} in -h | --help) exec "$root/scripts/play/play.py" --help ;; esac
    # Refused before anything is built or made.
    "$root/scripts/play/play.py" --check "$@"
    have_root || die 'this creates real containers and networks, and needs root: sudo ./dev play. Without root: scripts/three-nodes up'
    need run >&2
    [ -n "${SHOAL:-}" ] || compile dev shoal >&2
    # Where `shoal up` looks for the files people name.
    cd "${OLDPWD:-$root}" || die "cannot go back to $OLDPWD"
    # In place of this shell, so that whoever ends this process ends the nodes.
    set -- env ${SHOAL:+SHOAL="$SHOAL"} XDG_CACHE_HOME="${XDG_CACHE_HOME:-$HOME/.cache}" "$root/scripts/play/play.py" "$@"
    if [ "$(id -u)" != 0 ]; then set -- sudo env PATH="$PATH:/usr/sbin:/sbin" "$@"; fi
    exec "$@"
}

# Random operations and faults on real nodes.
chaos() {
    local program=${SHOAL:-$root/build/release/cli/shoal} command
    [[ $program == /* ]] || program=${OLDPWD:-$root}/$program
    command=(env SHOAL="$program" XDG_CACHE_HOME="${XDG_CACHE_HOME:-$HOME/.cache}" python3 -B "$root/tests/guarantees/chaos.py" "$@")
    # Wrong options are refused, and the help is printed, before anything is built.
    "${command[@]}" --check
    case " $* " in *' -h '* | *' --help '*) return ;; esac
    if [ -z "${SHOAL:-}" ]; then
        need ci >&2
        compile release shoal >&2
    fi
    [[ -f $program && -x $program ]] || usage "SHOAL names no program: $program"
    as_root 'real containers under faults' "${command[@]}"
}

# Pictures of every screen of the web page, with 3 and with 100 nodes. One of them is the README's.
screenshots() {
    local directory=$root/build/screenshots
    need ci
    rm -rf "$directory" && mkdir -p "$directory"
    (play 3 -- node "$root/ui/tests/screenshots.mjs" "$directory")
    (play 3 -- node "$root/ui/tests/outage.mjs" "$directory")
    (play 1 -- node "$root/ui/tests/release.mjs" "$directory")
    cp "$directory/broken-overview-light.png" "$root/docs/web-page.png"
    bench_page "$directory"
    say "the screenshots are in $directory"
}
