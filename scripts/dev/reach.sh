# shellcheck shell=bash disable=SC2154,SC2034  # root comes from ./dev, pure_libraries from stages.sh; callers read `unreached`
# Which tests and stages a change reaches. reach/choose.py decides that, and describes the rows of `choice`.

# Prints the paths that differ from the base, or nothing if there is none. The gate's own records are no change.
changed_paths() {
    local base
    base=$(base_commit) || exit
    [ -z "$base" ] || changed_since "$base" | sed -E '\#^\.ci/(landing|test-seconds)$#d'
}

# Sets `choice`. If the choice cannot be made, everything runs.
make_choice() {
    local base
    base=$(base_commit) || exit
    if [ -z "$base" ]; then
        choice=$'all\tall\trun\tthere is no base'
    elif ! choice=$(trace_change); then
        choice=$'all\tall\trun\tthe dependencies could not be read'
    fi
}

trace_change() {
    local paths rows fuzzers
    paths=$(changed_paths) || return
    rows=$(choose <<<"$paths") || return
    if [ -n "$rows" ]; then
        say "$rows"
        return
    fi
    # This compiles nothing. It only brings Ninja's graph up to date.
    (unpacked_for test && configure release) >/dev/null || return
    locked_cmake release --build "$root/build/release" --target build.ninja >/dev/null || return
    mapfile -t fuzzers < <(find tests/fuzz -name '*_fuzz.cpp' | grep -E "/($(any_of "${pure_libraries[@]}"))_[^/]*$")
    choose --build "$root/build/release" <<<"$paths" \
        --stage sanitized shoal-sim "${pure_libraries[@]/%/_tests}" "${fuzzers[@]}" \
        --stage fuzz "${pure_libraries[@]/#/shoal_}" "${fuzzers[@]}" tests/fuzz/ \
        --stage sim shoal-sim shoal-operator chaos/operator/cases/ \
        --stage mutants shoal-mutants \
        --stage package package_files docs/examples/ \
        --stage demo cli/shoal scripts/demo/demo.py \
        --stage deep cli/shoal shoal-sim
}

choose() { PYTHONPATH=$root/scripts/dev/tidy python3 -B scripts/dev/reach/choose.py "$@"; }

# reason_for STAGE: prints why it must run, or nothing. The stage `dev` is the build of `./dev test`.
reason_for() { awk -F '\t' -v name="$1" '$1 == "all" || ($1 == "stage" && $2 == name) { print $4 }' <<<"$choice"; }

# Sets `unreached` to the arguments that make ctest leave out the skipped tests. So a test without a row runs.
exclude_unreached() {
    local pattern
    pattern=$(awk -F '\t' '$1 == "test" && $3 == "skip" { print $4 }' <<<"$choice" | paste -sd '|')
    unreached=(${pattern:+-E "$pattern"})
}

describe_choice() {
    awk -F '\t' '
        $1 == "all" { print "All tests run, because " $4 "." }
        $1 == "test" { total++; chosen += $3 == "run" }
        END { if (total) print "The change reaches " chosen " of " total " tests." }' <<<"$choice"
}
