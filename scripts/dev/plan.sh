# shellcheck shell=bash disable=SC2154  # root comes from ./dev, the lists from test.sh and deep.sh
# What the gate runs for this change. `./dev test plan` prints it.

# These stages build only the pure libraries and the simulator.
pure_stages=(sanitized sim mutants)
# The files that they do not read. Any other change, a file of a new kind included, runs them.
outside_pure_stages='\.md$|^(docs|cli|ui|node/(api|compose|host|manifests|os)|cmake/package|scripts/(demo|lab|machine|play))/'
outside_pure_stages+='|^tests/(api|bench|cli|compose|containerd|copier|fixtures|host|house|images|manifests|network|process|registry)/'
outside_pure_stages+='|^tests/(guarantees|os|rocks|soak)/|^tests/fuzz/(seeds/|faces/)?(api|compose|copier|host|manifests|registry)_|^\.ci/landing$'

rotating_part() {
    local counter
    counter=$(landing_counter) || exit
    echo "${deep_parts[counter % ${#deep_parts[@]}]}"
}

# The two halves of the sanitized process tests take turns.
daemon_part() {
    local counter
    counter=$(landing_counter) || exit
    echo "daemon$((counter % 2 + 1))"
}

# Prints a line for each stage: its name, then `run` or `skip`, then a remark.
plan() {
    local base changed stage part skips=''
    base=$(base_commit) || exit
    part=$(rotating_part) || exit
    if [ -n "$base" ]; then
        changed=$(changed_since "$base")
        grep -qvE "$outside_pure_stages|^$" <<<"$changed" || skips=yes
    fi
    for stage in "${test_stages[@]}"; do
        if [ -n "$skips" ] && [[ " ${pure_stages[*]} " == *" $stage "* ]]; then
            say "$stage skip nothing that it covers has changed since ${base:0:7}"
        elif [ "$stage" != rotation ]; then
            say "$stage run"
        else
            say "$stage run deep part $part"
            # The time of the skipped stages goes to the code that did change.
            if [ -n "$skips" ] && [[ $part != daemon? ]] && grep -qE '^node/host/.*\.(h|cpp)$' <<<"$changed"; then
                say "daemon run deep part $(daemon_part), in place of the skipped stages"
            fi
        fi
    done
}

describe_base() {
    local base
    base=$(base_commit) || exit
    if [ -z "$base" ]; then
        say 'There is no base to compare with, so every stage runs.'
        return
    fi
    say "The base is $(git log -1 --format='%h of %cs' "$base"); commits since: $(git rev-list --count "$base..HEAD")." \
        'If one of them has landed, record it first: ./dev landed COMMIT'
}

show_plan() {
    local stages stage action remark
    stages=$(plan) || exit
    describe_base
    while read -r stage action remark; do
        printf '%-9s %-4s%s\n' "$stage" "$action" "${remark:+  $remark}"
    done <<<"$stages"
}
