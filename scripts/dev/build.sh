# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Configuring and building; the quick check; formatting and lint.

# locked_cmake PRESET ARGUMENT..: commands that run in parallel must not write one build directory at the same time.
locked_cmake() { flock "$root/build/$1.lock" cmake "${@:2}"; }

# configure PRESET: with the test programs only when what they need is installed.
configure() {
    local preset=$1 tests=ON log=$root/build/$1-configure.log
    if ! { [ -e /usr/include/gmock/gmock.h ] && [ -e /usr/include/rapidcheck.h ] && command -v python3 >/dev/null; }; then
        tests=OFF
    fi
    mkdir -p "$root/build"
    locked_cmake "$preset" --preset "$preset" -DSHOAL_TESTS=$tests >"$log" 2>&1 || {
        cat "$log" >&2
        die "configuring '$preset' failed"
    }
}

# compile PRESET [TARGET...]
compile() {
    local preset=$1
    shift
    configure "$preset"
    [ $# -gt 0 ] || set -- all
    locked_cmake "$preset" --build "$root/build/$preset" -j "$(jobs_count)" --target "$@"
}

# Asked of what a command printed, never of its pipe: grep -q leaves at the first hit, and the writer's
# death by SIGPIPE would be the answer.
has_preset() {
    local presets
    presets=$(cmake --list-presets 2>/dev/null) && grep -q "\"$1\"" <<<"$presets"
}

build() {
    local preset=${1:-release}
    [ $# -eq 0 ] || shift
    has_preset "$preset" || {
        need build
        has_preset "$preset" || usage "no preset '$preset'; $(cmake --list-presets | tr -s ' \n' ' ')"
    }
    case $preset in
        release) need build ;;
        dev) need run ;;
        arm64) need arm64 ;;
        *) need test ;;
    esac
    if [ $# -eq 0 ] && [[ $preset =~ ^(dev|release|arm64)$ ]]; then set -- shoal; fi
    compile "$preset" "$@"
    local program
    for program in "$root/build/$preset/cli/shoal" "$root/build/$preset/chaos/shoal-sim"; do
        if [ -x "$program" ]; then
            say "$program"
            return
        fi
    done
}

# run_tests PRESET LABELS [ctest arguments]: no tests found is a failure, not a success.
run_tests() {
    local preset=$1 labels=$2
    shift 2
    ctest --test-dir "$root/build/$preset" -j "$(jobs_count)" -L "$labels" --no-tests=error \
        --output-on-failure "$@"
}

# check [LIBRARY]: with a library, only its unit tests.
check() {
    local started=$SECONDS
    [ $# -le 1 ] || usage 'check takes at most one library'
    [ $# -eq 0 ] || grep -qxF -- "$1" <(tested_libraries) ||
        usage "no library '$1' has unit tests; these have: $(tested_libraries | xargs)"
    need test
    if [ $# -eq 1 ]; then
        compile dev "$1_tests"
        run_tests dev unit -R "^$1\.unit$"
    else
        check_format
        compile dev test_programs shoal-sim
        # Unoptimised, the scenarios take longer than all other tests. The gate runs them.
        GTEST_FILTER=-ScenarioRuns.KeepAllInvariants run_tests dev 'unit|house'
        "$root/build/dev/chaos/shoal-sim" --nodes 5 --seed 1
    fi
    say "check: all good after $((SECONDS - started)) s"
}

tested_libraries() {
    find tests -name CMakeLists.txt -exec sed -n '/ LABEL /!s/^shoal_tests(\([a-z_]*\) .*/\1/p' {} + | sort
}

# By folder, not by git: an exported tree has no repository.
sources() {
    local folder folders=()
    for folder in membership store placement trust node cli chaos tests cmake; do
        [ ! -d "$folder" ] || folders+=("$folder")
    done
    find "${folders[@]}" \( -name '*.h' -o -name '*.cpp' \) -print0
}

# format_sources OPTION..
format_sources() {
    local folder=$kept/formatter/usr
    sources | LD_LIBRARY_PATH=$folder/lib/$(uname -m)-linux-gnu PATH=$folder/bin:$PATH \
        xargs -0 -n 16 -P "$(jobs_count)" clang-format-14 "$@"
}

check_format() { format_sources --dry-run -Werror || die 'some files are not formatted; run: ./dev fmt'; }

format_in_place() {
    need test
    format_sources -i
}
