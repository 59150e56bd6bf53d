# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Configuring, building, generating and formatting.

# locked_cmake PRESET ARGUMENT..: commands that run in parallel must not write one build directory at the same time.
# The locale is fixed, because ccache finds nothing that was compiled under another one.
# CMake would prefer the libraries of an active conda environment to Debian's.
locked_cmake() {
    as_owner env -u CONDA_PREFIX -u LC_ALL -u LC_CTYPE -u LC_MESSAGES LANG=C.UTF-8 flock "$root/build/$1.lock" cmake "${@:2}"
}

# configure PRESET: with the test programs only when what they need is installed. Ninja notices every change but those
# of this option and of the presets, so CMake runs only after these.
configure() {
    local preset=$1 tests=ON directory=$root/build/$1 output
    if ! { [ -e /usr/include/gmock/gmock.h ] && [ -e /usr/include/rapidcheck.h ]; }; then
        tests=OFF
    fi
    if [ "$directory/configured-tests-$tests" -nt CMakePresets.json ] && [ -e "$directory/CMakeCache.txt" ]; then return; fi
    as_owner mkdir -p "$directory"
    rm -f "$directory"/configured-tests-*
    output=$(locked_cmake "$preset" --preset "$preset" --fresh -DSHOAL_TESTS=$tests 2>&1) || {
        say "$output" >&2
        die "configuring '$preset' failed"
    }
    as_owner touch "$directory/configured-tests-$tests"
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
        dev) need test ;;
        arm64) need arm64 ;;
        *) need ci ;;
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

write_api_files() {
    need test
    compile dev shoal
    as_owner env SHOAL="$root/build/dev/cli/shoal" PYTHONPATH="$root/tests/process" python3 -B scripts/api/api_files.py
}

# format_changes COMMIT OPTION..: runs clang-format with the options on the lines that differ from that commit.
format_changes() {
    changed_since "$1" | sed -nE "\#$cpp_files#p" | python3 -B scripts/dev/tidy/formatting.py "$@"
}

check_format() {
    local since
    since=$(lint_base) || exit
    if [ -z "$since" ]; then
        say 'clang-format: NOT RUN, because only changed lines count'
        return
    fi
    format_changes "$since" --dry-run -Werror || die 'some lines are not formatted; run: ./dev fmt'
}

format_in_place() {
    local since
    since=$(lint_base) || exit
    [ -n "$since" ] || die 'only changed lines are formatted, and there is no base; name a commit: DEV_BASE=HEAD ./dev fmt'
    command -v clang-format-22 >/dev/null || need ci
    format_changes "$since" -i
}
