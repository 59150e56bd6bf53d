# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# What changed since the last landing has to be clean: clang-tidy, shellcheck, Ruff; and mypy over the
# scripts, and tsc and Biome over the web page, which any change can break.

# One line about the last run of clang-tidy, for the summary of the gate.
tidy_summary=$root/build/tidy-summary

quick_linters=(shellcheck ruff mypy tsc biome)

cpp_files='^(membership|store|placement|trust|node|cli|chaos|tests|cmake)/.*\.(h|cpp)$'

# `DEV_BASE=none` is for running every stage: new lines are still those since the last landing.
lint_base() { DEV_BASE=${DEV_BASE#none} base_commit; }

# lint [all]
lint() {
    case ${1:-} in
        '')
            need ci
            lint_changes inf "${quick_linters[@]}" clang_tidy
            ;;
        all) lint_all ;;
        *) usage "lint takes nothing or 'all'" ;;
    esac
}

# clang-tidy over every source: hours on two cores.
lint_all() {
    need ci
    compile tidy
}

# lint_changes SECONDS TOOL..: clang-tidy gets that long. Every tool has its say before any of them ends this.
lint_changes() {
    local tidy_seconds=$1 since files tool wrong=()
    since=$(lint_base) || exit
    if [ -n "$since" ]; then
        say "lint: what changed since $(git log -1 --format='%h of %ci' "$since")"
        files=$(changed_since "$since" | while read -r file; do [ ! -f "$file" ] || echo "$file"; done)
    else
        say 'lint: there is no base to compare with, so all scripts are checked, and no line of C++ counts as new'
        files=$(find . \( -path ./build -o -path ./.git \) -prune -o -type f -printf '%P\n')
    fi
    for tool in "${@:2}"; do
        "run_$tool" <<<"$files" || wrong+=("${tool/_/-}")
    done
    [ ${#wrong[@]} = 0 ] || die "failed: ${wrong[*]}; to rerun: ${DEV_BASE:+DEV_BASE=$DEV_BASE }./dev lint"
}

run_shellcheck() {
    local file first files=()
    while read -r file; do
        first=
        [ ! -f "$file" ] || IFS= read -r first <"$file" 2>/dev/null || true
        if [[ $file == *.sh || $first =~ ^'#!'.*[/\ ](ba|da)?sh( |$) ]]; then files+=("$file"); fi
    done
    [ ${#files[@]} = 0 ] || shellcheck --external-sources --format gcc "${files[@]}"
}

run_ruff() {
    local files
    mapfile -t files < <(grep '\.py$')
    [ ${#files[@]} = 0 ] || "$kept/linters/bin/ruff" check --quiet --output-format concise "${files[@]}"
}

# A folder at a time: two have a play.py.
run_mypy() {
    local folder status=0
    for folder in scripts/*/ scripts/*/*/; do
        ! compgen -G "$folder*.py" >/dev/null || "$kept/linters/bin/mypy" --no-error-summary "$folder"*.py || status=1
    done
    return "$status"
}

run_tsc() { (cd ui && node_modules/.bin/tsc); }

run_biome() { (cd ui && node_modules/.bin/biome ci --error-on-warnings --colors=off --reporter=concise .); }

# tidy_changes VERB COMMIT ARGUMENT..: gives tidy/changed.py the C++ files that have changed since the commit, and those
# that earlier changes have left unread.
tidy_changes() {
    local commit path
    {
        changed_since "$2" | sed -nE "\#^cmake/#d; \#$cpp_files#p"
        while read -r commit path; do
            ! git cat-file -e "$commit" 2>/dev/null || say "unlinted $commit $path"
        done < <(recorded unlinted)
    } | python3 -B "$root/scripts/dev/tidy/changed.py" "$1" "$kept/tidy" "${@:2}"
}

run_clang_tidy() {
    local unknown
    mkdir -p "$root/build"
    if [ -z "$since" ]; then
        say 'clang-tidy: NOT RUN, because only changed lines count; over everything: ./dev lint all' | tee "$tidy_summary"
        return
    fi
    unknown=$(tidy_changes unknown "$since") || return
    if [ -n "$unknown" ]; then
        # Not a build: only what says how each source is compiled, and what protoc makes of containerd's API.
        (configure release) || return
        locked_cmake release --build "$root/build/release" --target shoal_containerd_api_generated >/dev/null || return
    fi
    tidy_changes check "$since" "$root/build/release" "$tidy_seconds" | tee "$tidy_summary.log" || return
    tail -n 1 "$tidy_summary.log" >"$tidy_summary"
}
