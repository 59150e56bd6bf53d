# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The tests for daily work. They use the unoptimised build, and need root only to install packages.

# test_quickly [changed]: runs the tests with the labels unit, house and quick, or those that the change reaches.
test_quickly() {
    local began status=0 results=$root/build/dev/results.xml times unreached=()
    need test
    hide_caller_from_tests
    if [ $# -gt 0 ]; then
        make_choice
        describe_choice
        exclude_unreached
    fi
    began=$SECONDS times="setup $SECONDS s"
    if [ $# = 0 ] || [ -n "$(reason_for dev)" ]; then
        compile dev quick_test_programs
    else
        compile dev build.ninja
    fi
    times+=", build $((SECONDS - began)) s" began=$SECONDS
    rm -f "$results"
    # Unoptimised, the scenarios take longer than all other tests. The gate runs them.
    GTEST_FILTER='-All/ScenarioSeeds.*' run_and_record dev $((2 * $(jobs_count))) -L '^(unit|house|quick)$' \
        "${unreached[@]}" || status=1
    say
    say "$times, tests $((SECONDS - began)) s"
    python3 -B scripts/dev/results.py counts "$results"
    say './dev ci adds the optimised build, lint, sanitizers, packages, and all tests with real processes and containers.'
    return "$status"
}

# check LIBRARY: only its unit tests.
check() {
    if [ $# -ne 1 ] || ! grep -qxF -- "$1" <(tested_libraries); then
        usage "check takes one library, and ./dev test tests all of them; these have unit tests: $(tested_libraries | xargs)"
    fi
    need test
    compile dev "$1_tests"
    run_tests dev unit -R "^$1\.unit$" || die "the unit tests of $1 have failed"
    say "check: all good after $SECONDS s"
}

tested_libraries() {
    find tests -name CMakeLists.txt -exec sed -n '/ LABEL /!s/^shoal_tests(\([a-z_]*\) .*/\1/p' {} + | sort
}

# run_tests PRESET LABELS [CTEST_ARGUMENT..]: no tests found is a failure, not a success.
run_tests() {
    ctest --test-dir "$root/build/$1" -j "$(jobs_count)" -L "$2" --no-tests=error --output-on-failure "${@:3}"
}

# run_and_record PRESET JOBS CTEST_ARGUMENT..: each test's time and output go to build/PRESET/results.xml.
run_and_record() {
    local directory=$root/build/$1 costs=Testing/Temporary/CTestCostData.txt
    # ctest starts the longest tests first, but a new build directory does not know which those are.
    [ -s "$directory/$costs" ] || install -D -m 644 <(sed -n 's/^\([0-9]*\) \(.*\)/\2 1 \1/p' .ci/test-seconds) "$directory/$costs"
    ctest --test-dir "$directory" -j "$2" --no-tests=error --output-on-failure \
        --output-junit "$directory/results.xml" --test-output-size-passed 1000000 "${@:3}"
}
