# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Configuring, building, generating and formatting.

# locked_cmake PRESET ARGUMENT..: commands that run in parallel must not write one build directory at the same time.
# The locale is fixed, because ccache finds nothing that was compiled under another one.
locked_cmake() {
    as_owner env -u LC_ALL -u LC_CTYPE -u LC_MESSAGES LANG=C.UTF-8 flock "$root/build/$1.lock" cmake "${@:2}"
}

# configure PRESET: with the test programs only when what they need is installed. Ninja notices every change but those
# of this option and of the presets, so CMake runs only after these.
configure() {
    local preset=$1 tests=ON directory=$root/build/$1 output
    if ! { [ -e /usr/include/gmock/gmock.h ] && [ -e /usr/include/rapidcheck.h ] && command -v python3 >/dev/null; }; then
        tests=OFF
    fi
    if [ "$directory/configured-tests-$tests" -nt CMakePresets.json ] && [ -e "$directory/CMakeCache.txt" ]; then return; fi
    as_owner mkdir -p "$directory"
    rm -f "$directory"/configured-tests-*
    output=$(locked_cmake "$preset" --preset "$preset" -DSHOAL_TESTS=$tests 2>&1) || {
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
    formatter_program
    format_sources -i
}
