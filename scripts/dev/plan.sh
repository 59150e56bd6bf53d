# shellcheck shell=bash disable=SC2154  # root comes from ./dev, the lists from ci.sh and deep.sh, choice from reach.sh
# What the gate runs for this change. `./dev ci plan` prints it.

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

# Prints a line for each stage: its name, then `run` or `skip`, then a remark. It needs `choice` (reach.sh).
plan() {
    local base stage part covering remark deep=''
    base=$(base_commit) || exit
    part=$(chosen_part) || exit
    covering=$(covering_parts | xargs)
    if [ -n "$covering" ]; then
        deep="part $part, of those that cover the change: $covering"
    elif [ -n "$(reason_for deep)" ]; then
        deep="part $part, in turn${base:+, because none covers the change}"
    fi
    for stage in "${ci_stages[@]}"; do
        remark=$(reason_for "$stage")
        [ "$stage" != release ] || remark=${remark:-${deep:+the deep part needs it}}
        [ "$stage" != deep ] || remark=$deep
        if is_among "$stage" style ctest clang-tidy || [[ $choice = all* && $stage != deep ]]; then
            say "$stage run"
        elif [ -n "$remark" ]; then
            say "$stage run $remark"
        else
            say "$stage skip nothing that it covers has changed since ${base:0:7}"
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
    make_choice
    stages=$(plan) || exit
    describe_base
    while read -r stage action remark; do
        printf '%-10s %-4s%s\n' "$stage" "$action" "${remark:+  $remark}"
    done <<<"$stages"
    say
    describe_choice
    awk -F '\t' '$1 == "test" && $3 == "run" { printf "  %-32s %s\n", $2, $4 }' <<<"$choice"
}
