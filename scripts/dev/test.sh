# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The gate: what continuous integration runs, in stages. Each stage is its own process, so that a
# failing command inside ends it and one stage can be repeated alone: ./dev test STAGE.

test_stages=(style release sanitized sim mutants package demo rotation ctest)
# This limit only ends a stage that hangs: the longest needs about an hour on two slow cores with an empty cache.
stage_seconds_max=${DEV_STAGE_SECONDS:-14400}
tidy_seconds_max=${DEV_TIDY_SECONDS:-480}

# What only computes: everything the simulator runs.
pure_libraries=(base job membership store placement trust agent catalog gateway access)

test_all() {
    local stages stage action remark began result limit_reached table='' failed=''
    [[ $stage_seconds_max:${DEV_TOTAL_SECONDS:-1} =~ ^[1-9][0-9]*:[1-9][0-9]*$ ]] ||
        usage 'DEV_STAGE_SECONDS and DEV_TOTAL_SECONDS must be positive numbers'
    stages=$(plan) || exit
    describe_base
    need test
    table=$(summary_row setup "$SECONDS s")$'\n'
    while read -r -u 3 stage action remark; do
        began=$SECONDS
        if [ "$action" = skip ]; then
            result=skipped
        elif [ -n "$failed" ] && [ -z "${DEV_KEEP_GOING:-}" ]; then
            result='not run'
        elif run_stage "$stage" 3<&-; then
            result="$((SECONDS - began)) s"
            # A pass says little if it does not mention what it has left out.
            [ "$stage" != style ] || remark=$(cat "$tidy_summary")
        else
            result=FAILED failed=${failed:-$stage}
            remark="after $((SECONDS - began)) s${limit_reached:+; $limit_reached}${remark:+; $remark}"
        fi
        table+=$(summary_row "$stage" "$result" "$remark")$'\n'
    done 3<<<"$stages"
    printf '\n%s%s\n' "$table" "$(summary_row total "$SECONDS s")"
    [ -z "$failed" ] || die "stage '$failed' failed; to rerun: ./dev test $failed"
}

summary_row() { printf '%-9s %7s%s\n' "$1" "$2" "${3:+  $3}"; }

# run_stage STAGE: if a time limit ends the stage, `limit_reached` says which.
run_stage() {
    local seconds=$stage_seconds_max began=$SECONDS foreground=()
    local limit="the limit of $seconds s for one stage (DEV_STAGE_SECONDS)"
    if [ -n "${DEV_TOTAL_SECONDS:-}" ] && [ $((DEV_TOTAL_SECONDS - began)) -lt "$seconds" ]; then
        seconds=$((DEV_TOTAL_SECONDS - began))
        limit="the limit of $DEV_TOTAL_SECONDS s for all stages (DEV_TOTAL_SECONDS)"
    fi
    [ ! -t 0 ] || foreground=(--foreground)
    limit_reached=''
    printf '\n== %s\n' "$1"
    if [ "$seconds" -gt 0 ]; then
        timeout "${foreground[@]}" --kill-after=60 "$seconds" "$root/dev" test "$1" && return
        [ $((SECONDS - began)) -ge "$seconds" ] || return 1
    fi
    limit_reached="ended by $limit"
    say "dev: stage '$1' was $limit_reached" >&2
    return 1
}

is_stage() { [[ " ${test_stages[*]} daemon " == *" $1 "* ]]; }

test_stage() {
    need test
    "stage_$1"
}

stage_style() {
    check_format
    lint_changes "$tidy_seconds_max"
}

stage_release() { compile release; }

# The pure machines and the simulator once more: another compiler, its warnings, another optimisation, and
# the address and undefined behaviour sanitizers.
stage_sanitized() {
    local fuzzers
    mapfile -t fuzzers < <(fuzz_targets | grep -E "^($(any_of "${pure_libraries[@]}"))_")
    compile sanitized shoal-sim "${pure_libraries[@]/%/_tests}" "${fuzzers[@]}"
    run_tests sanitized unit -R "^($(any_of "${pure_libraries[@]}"))\.unit$"
    fuzz_seed=1 fuzz_all 5 "${fuzzers[@]}"
    "$root/build/sanitized/chaos/shoal-sim" --nodes 10 --seeds 3 --hostile
    same_traces sanitized
}

# any_of WORD..: as a regular expression.
any_of() { (IFS='|' && echo "$*"); }

# same_traces PRESET: one seed is one run, whatever compiled it; or no failure could be replayed elsewhere.
same_traces() {
    local preset seeds=(--nodes 20 --seeds 3 --hash)
    for preset in release "$1"; do
        compile "$preset" shoal-sim >&2
        "$root/build/$preset/chaos/shoal-sim" "${seeds[@]}" >"$root/build/hashes-$preset"
        [ "$(wc -l <"$root/build/hashes-$preset")" -eq 3 ] || die "$preset printed no hashes"
    done
    diff "$root/build/hashes-release" "$root/build/hashes-$1" >&2 || die "the traces of release and $1 differ"
    say "release and $1 have the same traces"
}

stage_sim() { sweep 3 20; }

# sweep LARGE SMALL: so many seeds of 100 and of 20 nodes. A run uses one core, so two go side by side.
sweep() {
    compile release shoal-sim >&2
    local half=$((($1 + 1) / 2))
    both "sim --nodes 100 --first-seed 1 --seeds $half" \
        "sim --nodes 100 --first-seed $((half + 1)) --seeds $(($1 - half))"
    # Corrupted packets may claim anything, so such runs ask for safety alone: besides, not instead.
    both "sim --nodes 20 --seeds $2" "sim --nodes 20 --seeds $(($2 / 5 + 1)) --hostile"
}

# both 'COMMAND' 'COMMAND': side by side, and each has its turn whatever the other does.
both() {
    local other status=0
    ($1) &
    other=$!
    ($2) || status=1
    wait "$other" || status=1
    [ "$status" = 0 ] || die "one of these failed: $1; $2"
}

# A third of the planted bugs, another one after each landing.
stage_mutants() { mutants 6 $((2 * ($(landing_counter) % 3) + 1)); }

# mutants OF FIRST: the shares FIRST and FIRST + 1 of OF.
mutants() {
    compile release shoal-mutants >&2
    both "$root/build/release/chaos/shoal-mutants --share $2/$1" \
        "$root/build/release/chaos/shoal-mutants --share $(($2 + 1))/$1"
}

stage_package() {
    package
    check_tarball
}

stage_demo() { demo; }

# One part of the deep tests, the next one after each landing: all have their turn, and nobody waits for all.
stage_rotation() {
    local part
    part=$(rotating_part) || exit
    # New seeds, too, follow from the counter: what fails fails again.
    soak_minutes=8 chaos_minutes=6 year_options='--days 200 --keep-deletions 30' \
        first_seed=$((10000000 + 10000 * $(landing_counter))) deep "$part"
}

stage_daemon() { deep "$(daemon_part)"; }

# What exists as source and is not registered would be missing without a word: look first.
stage_ctest() {
    compile release
    every_folder_is_registered release
    run_waiting_tests -LE deep
}

# run_waiting_tests CTEST_ARGUMENT..: most of these wait for containers and agents, not for a processor.
run_waiting_tests() {
    ctest --test-dir "$root/build/release" -j $((2 * $(jobs_count))) --no-tests=error --output-on-failure "$@"
}

every_folder_is_registered() {
    local folder name listed
    listed=$(ctest --test-dir "$root/build/$1" -N)
    for folder in tests/*/; do
        name=$(basename "$folder")
        [ -n "$(find "$folder" -maxdepth 2 -name '*_test.cpp')" ] || compgen -G "${folder}test_*.py" >/dev/null || continue
        grep -q ": $name\." <<<"$listed" || die "$folder has tests, and ctest knows none of them"
    done
}
