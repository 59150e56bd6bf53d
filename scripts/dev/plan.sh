# shellcheck shell=bash disable=SC2154  # root comes from ./dev, the lists from ci.sh and deep.sh
# What the gate runs for this change. `./dev ci plan` prints it.

# These stages build only the pure libraries and the simulator.
pure_stages=(sanitized fuzz sim mutants)
# The files that they do not read. Any other change, a file of a new kind included, runs them.
outside_pure_stages='\.md$|^(docs|cli|ui|cmake/package|scripts/(demo|lab|machine|play))/'
outside_pure_stages+='|^node/(api|compat|compose|containerd|daemon|host|images|manifests|network|os|platform|runtime|volumes)/'
outside_pure_stages+='|^tests/(api|bench|cli|compose|containerd|copier|fixtures|host|house|images|manifests|network|process|registry)/'
outside_pure_stages+='|^tests/(guarantees|os|rocks|soak)/|^tests/fuzz/(seeds/|faces/)?(api|compose|copier|host|manifests|registry)_|^\.ci/(landing|test-seconds)$'

# Prints the paths that differ from the base, or nothing if there is none.
changed_paths() {
    local base
    base=$(base_commit) || exit
    [ -z "$base" ] || changed_since "$base"
}

# Prints the three deep parts that cover the most changed files, and those that tie with the third.
covering_parts() {
    changed_paths | awk '
        FILENAME == "-" { if (!/README\.md$/) changed[$0]; next }
        !/^#/ {
            part = $1; count = 0
            sub(/^[^ ]+ +/, ""); gsub(/\*/, ".*"); gsub(/ /, "|")
            for (path in changed) count += (path ~ "^(" $0 ")")
            if (count > 0) print count, part
        }' - scripts/dev/deep_paths | sort -s -k1,1nr | awk 'NR <= 3 || $1 == third { print $2; third = $1 }'
}

# The counter chooses among the covering parts, or among all parts if the change has none.
chosen_part() {
    local counter covering parts=("${deep_parts[@]}")
    counter=$(landing_counter) || exit
    covering=$(covering_parts) || exit
    [ -z "$covering" ] || mapfile -t parts <<<"$covering"
    echo "${parts[counter % ${#parts[@]}]}"
}

# Prints a line for each stage: its name, then `run` or `skip`, then a remark.
plan() {
    local base stage part covering skips=''
    base=$(base_commit) || exit
    part=$(chosen_part) || exit
    covering=$(covering_parts | xargs)
    if [ -n "$base" ] && ! grep -qvE "$outside_pure_stages|^$" <<<"$(changed_paths)"; then skips=yes; fi
    for stage in "${ci_stages[@]}"; do
        if [ -n "$skips" ] && is_among "$stage" "${pure_stages[@]}"; then
            say "$stage skip nothing that it covers has changed since ${base:0:7}"
        elif [ "$stage" != deep ]; then
            say "$stage run"
        elif [ -n "$covering" ]; then
            say "$stage run part $part, of those that cover the change: $covering"
        else
            say "$stage run part $part, in turn${base:+, because none covers the change}"
        fi
    done
}

describe_base() {
    local base
    base=$(base_commit) || exit
    if [ -z "$base" ]; then
        say "There is no base to compare with (see DEV_BASE and $landing_file), so every stage runs."
        return
    fi
    say "The base is $(git log -1 --format='%h of %cs' "$base"); commits since: $(git rev-list --count "$base..HEAD")." \
        "$([ -n "$DEV_BASE" ] || echo 'If one of them has landed, record it first: ./dev landed COMMIT')"
}

show_plan() {
    local stages stage action remark
    stages=$(plan) || exit
    describe_base
    while read -r stage action remark; do
        printf '%-9s %-4s%s\n' "$stage" "$action" "${remark:+  $remark}"
    done <<<"$stages"
}
