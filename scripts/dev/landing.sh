# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The last landing, as .ci/landing records it: its commit is the base that changes are compared with, and its
# counter chooses the rotating tests. It also lists the files that clang-tidy has yet to read. None of this changes with
# further commits.

landing_file=.ci/landing

# recorded NAME
recorded() { sed -n "s/^$1 //p" "$landing_file" 2>/dev/null || true; }

landing_counter() {
    local counter
    counter=$(recorded counter)
    [[ ${counter:-0} =~ ^(0|[1-9][0-9]{0,8})$ ]] || die "$landing_file: the counter must be a number, not '$counter'"
    echo "${counter:-0}"
}

# A repository above this folder is not ours, and one that git refuses to read does not help.
has_history() { [ "$(git rev-parse --show-toplevel 2>/dev/null)" = "$(pwd -P)" ]; }

# Prints the commit to compare with, or nothing: an exported tree and a shallow clone have none.
base_commit() {
    local commit
    [ "$DEV_BASE" != none ] || return 0
    if [ -n "$DEV_BASE" ]; then
        git rev-parse --quiet --verify "$DEV_BASE^{commit}" ||
            usage "DEV_BASE must be a commit of this repository or 'none', not '$DEV_BASE'"
    elif has_history && commit=$(git rev-parse --quiet --verify "$(recorded commit)^{commit}"); then
        ! git merge-base --is-ancestor "$commit" HEAD || echo "$commit"
    fi
}

# changed_since COMMIT: all paths that differ, committed or not, deleted and renamed ones included.
changed_since() {
    git -c core.quotePath=false diff --name-only --no-renames "$1"
    git -c core.quotePath=false ls-files --others --exclude-standard
}

# landed [COMMIT]: the first step after a landing.
landed() {
    local commit counter base unlinted=''
    commit=$(git rev-parse --quiet --verify "${1:-HEAD}^{commit}") || usage "'${1:-HEAD}' is not a commit"
    git merge-base --is-ancestor "$commit" HEAD || usage "${1:-HEAD} is not in the history of HEAD"
    counter=$(landing_counter) || exit
    if [ "$commit" = "$(recorded commit)" ]; then
        say "this landing is already recorded in $landing_file"
        return
    fi
    git diff --quiet "$commit" -- "$landing_file" ||
        die "$landing_file has changed since ${1:-HEAD}: either that is not the last landing, or it is recorded"
    base=$(DEV_BASE='' base_commit)
    # A file without a verdict on this machine counts as unread.
    [ -z "$base" ] || unlinted=$(tidy_changes unknown "$base" | sed 's/^/unlinted /') ||
        die 'could not find out which files clang-tidy has read'
    printf '%s\n' '# The last commit that passed CI and landed. Update it with: ./dev landed' \
        "commit $commit" "counter $((counter + 1))" ${unlinted:+"$unlinted"} >"$landing_file"
    [ -z "$unlinted" ] || say "files that clang-tidy has not read: $(wc -l <<<"$unlinted"); ./dev lint and the gate read them first"
    say "recorded ${commit:0:7} in $landing_file; commit that file."
}
