# shellcheck shell=bash disable=SC2154  # root comes from ./dev, quick_linters from lint.sh
# The stages of the gate (ci.sh), and the functions that they share with the deep tests.

tidy_seconds_max=${DEV_TIDY_SECONDS:-480}

# What only computes: everything the simulator runs.
pure_libraries=(base job membership store placement trust agent catalog gateway access)

stage_style() {
    check_format
    lint_changes 0 "${quick_linters[@]}"
}

stage_clang-tidy() { lint_changes "$tidy_seconds_max" clang_tidy; }

stage_release() { compile release; }

# The pure machines and the simulator once more: another compiler, its warnings, another optimisation, and
# the address and undefined behaviour sanitizers.
stage_sanitized() {
    local fuzzers
    mapfile -t fuzzers < <(pure_fuzzers)
    compile sanitized shoal-sim "${pure_libraries[@]/%/_tests}" "${fuzzers[@]}"
    run_tests sanitized unit -R "^($(any_of "${pure_libraries[@]}"))\.unit$"
    "$root/build/sanitized/chaos/shoal-sim" --nodes 10 --seeds 3 --hostile
    same_traces sanitized
}

# A fuzzer runs for a time, so this stage must have the processors to itself.
stage_fuzz() {
    local fuzzers
    mapfile -t fuzzers < <(pure_fuzzers)
    compile sanitized "${fuzzers[@]}"
    fuzz_seed=1 fuzz_all 5 "${fuzzers[@]}"
}

pure_fuzzers() { fuzz_targets | grep -E "^($(any_of "${pure_libraries[@]}"))_"; }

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

stage_sim() {
    sweep 3 20
    sim operator --cases --keep-going
    operator_sweep 1 400
}

# operator_sweep FIRST SEEDS
operator_sweep() {
    local half=$(($2 / 2)) command='sim operator --keep-going'
    compile release shoal-operator >&2
    both "$command --first-seed $1 --seeds $half" "$command --first-seed $(($1 + half)) --seeds $half"
}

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

# One part of the deep tests (plan.sh).
stage_deep() {
    local part
    part=$(chosen_part) || exit
    # New seeds, too, follow from the counter: what fails fails again.
    soak_minutes=8 chaos_minutes=6 year_options='--days 200 --keep-deletions 30' \
        first_seed=$((10000000 + 10000 * $(landing_counter))) deep "$part"
}

# What exists as source and is not registered would be missing without a word: look first.
stage_ctest() {
    make_choice
    describe_choice
    exclude_unreached
    if [ -n "$(reason_for release)" ]; then
        compile release
        every_folder_is_registered release
    fi
    run_waiting_tests -LE deep "${unreached[@]}"
    python3 -B scripts/dev/results.py seconds "$root/build/release/results.xml" >"$root/build/test-seconds"
    say 'The slowest tests, in seconds (build/test-seconds has more):'
    head -n 5 "$root/build/test-seconds"
}

# run_waiting_tests CTEST_ARGUMENT..: most of these wait for containers and agents, not for a processor.
run_waiting_tests() {
    require_disk_space
    run_and_record release $((3 * $(jobs_count))) "$@"
}

# An agent warns if less than a tenth of its disk is free, of at most 100 GiB (node/host/core/space_watch.cpp). That warning fails
# every test that expects a healthy node. The tests' own files need 2 GiB more.
require_disk_space() {
    local used free needed
    read -r used free < <(df --block-size=1M --output=used,avail /tmp | tail -n 1)
    needed=$(((used + free < 102400 ? used + free : 102400) / 10 + 2048))
    [ "$free" -ge "$needed" ] ||
        die "/tmp has $free MiB free, and these tests need $needed MiB; with less, their agents warn that the disk is filling up"
}

every_folder_is_registered() {
    local folder name listed
    listed=$(ctest --test-dir "$root/build/$1" -N)
    for folder in tests/*/; do
        name=$(basename "$folder")
        [ -n "$(find "$folder" -maxdepth 2 -name '*_test.cpp' -o -name 'test_*.py')" ] || continue
        grep -q ": $name\." <<<"$listed" || die "$folder has tests, and ctest knows none of them"
    done
}
