# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The gate: it runs the stages (stages.sh) that the plan (plan.sh) asks for. Each stage is its own process, so that a
# failing command inside ends it and one stage can be repeated alone: ./dev ci STAGE.

# clang-tidy is last, because it alone can leave work for the next run if the time is short.
ci_stages=(style release sanitized sim mutants package ctest fuzz demo deep clang-tidy)
# These only compute. They run in the background, in the processor time that `ctest` leaves while its tests wait.
background_stages=(sanitized sim mutants package)
root_stages=(ctest demo deep)
# Linux may divide the processors among sessions first, so the priority must be lowered for a session too.
at_idle_priority=(setsid sh -c 'echo 19 2>/dev/null >/proc/self/autogroup; exec chrt --idle 0 "$@"' sh)
# This limit only ends a stage that hangs: the longest needs about an hour on two slow cores with an empty cache.
stage_seconds_max=${DEV_STAGE_SECONDS:-14400}

# ci [all | plan | STAGE]
ci() {
    if [ $# = 0 ]; then
        run_gate
    elif [ "$*" = all ]; then
        export DEV_BASE=none
        run_gate
    elif [ "$*" = plan ]; then
        show_plan
    elif is_among "$*" "${ci_stages[@]}"; then
        run_one_stage "$1"
    else
        usage "ci takes nothing, 'all', 'plan' or one of: ${ci_stages[*]}"
    fi
}

run_one_stage() {
    if is_among "$1" "${root_stages[@]}"; then become_root "the stage $1" ci "$1"; fi
    need ci
    hide_caller_from_tests
    "stage_$1"
}

run_gate() {
    local stages stage action remark rows background='' failed
    [[ $stage_seconds_max:${DEV_TOTAL_SECONDS:-1} =~ ^[1-9][0-9]*:[1-9][0-9]*$ ]] ||
        usage 'DEV_STAGE_SECONDS and DEV_TOTAL_SECONDS must be positive numbers'
    chosen_part >/dev/null # It refuses a wrong base or counter.
    become_root 'the gate, with its real containers and networks,' ci
    describe_base
    need ci
    make_choice
    stages=$(plan) || exit
    describe_choice
    # Each stage leaves its row of the summary there, and those in the background their output too.
    rows=$root/build/ci
    rm -rf "$rows" && as_owner mkdir -p "$rows"
    summary_row setup "$SECONDS s" >"$rows/setup"
    while read -r -u 3 stage action remark; do
        if [ "$stage" = "${background_stages[0]}" ]; then
            start_background_stages
        elif ! is_among "$stage" "${background_stages[@]}"; then
            [ "$stage" = ctest ] || finish_background_stages
            record_stage "$stage" "$action" "$remark" 3<&-
        fi
    done 3<<<"$stages"
    finish_background_stages
    repeat_failed_tests
    say
    (cd "$rows" && cat setup "${ci_stages[@]}")
    summary_row total "$SECONDS s" "on $(processor)"
    [ -e "$rows/failed" ] || return 0
    failed=$(head -n 1 "$rows/failed")
    die "stage '$failed' failed; to rerun: ./dev ci $failed"
}

# Thousands of lines follow the output of a failed test, and a service may show only the end of a log.
repeat_failed_tests() {
    local results=$root/build/release/results.xml
    if grep -qsx ctest "$rows/failed" && [ "$results" -nt "$rows/setup" ]; then
        python3 -B scripts/dev/results.py failures "$results" || true
    fi
}

# Sets `background` to their process.
start_background_stages() {
    (
        while read -r stage action remark; do
            ! is_among "$stage" "${background_stages[@]}" ||
                record_stage "$stage" "$action" "$remark" </dev/null >>"$rows/background.log" 2>&1
        done <<<"$stages"
    ) 3<&- &
    background=$!
    trap 'end_background_stages 130' INT
    trap 'end_background_stages 143' TERM HUP
}

finish_background_stages() {
    [ -n "$background" ] || return 0
    printf '\n== waiting for %s, which write to build/ci/background.log\n' "${background_stages[*]}"
    wait "$background"
    background=''
    trap - INT TERM HUP
    cat "$rows/background.log"
}

# end_background_stages STATUS: Ctrl-C does not reach them. `timeout` passes the signal on to its whole stage.
end_background_stages() {
    local stage
    stage=$(pgrep --parent "$background") || true
    # shellcheck disable=SC2086  # a list of processes
    kill "$background" $stage 2>/dev/null || true
    exit "$1"
}

# record_stage STAGE ACTION REMARK: runs the stage if it is due, and writes its row.
record_stage() {
    local stage=$1 remark=$3 began=$SECONDS result limit_reached
    if [ "$2" = skip ]; then
        result=skipped
    elif [ -e "$rows/failed" ] && [ -z "${DEV_KEEP_GOING:-}" ]; then
        result='not run'
    elif run_stage "$stage"; then
        result="$((SECONDS - began)) s"
        # A pass says little if it does not mention what it has left out.
        [ "$stage" != clang-tidy ] || remark=$(cat "$tidy_summary")
    else
        result=FAILED
        remark="after $((SECONDS - began)) s${limit_reached:+; $limit_reached}${remark:+; $remark}"
        say "$stage" >>"$rows/failed"
    fi
    if [ "$2" != skip ] && is_among "$stage" "${background_stages[@]}"; then remark="beside ctest${remark:+; $remark}"; fi
    summary_row "$stage" "$result" "$remark" >"$rows/$stage"
}

summary_row() { printf '%-10s %7s%s\n' "$1" "$2" "${3:+  $3}"; }

# tidy_seconds_within SECONDS: a minute of them is left for finding the files.
tidy_seconds_within() { echo $(($1 <= 60 ? 0 : $1 - 60 < tidy_seconds_max ? $1 - 60 : tidy_seconds_max)); }

# run_stage STAGE: if a time limit ends the stage, `limit_reached` says which.
run_stage() {
    local seconds=$stage_seconds_max began=$SECONDS foreground=() prefix=()
    local limit="the limit of $seconds s for one stage (DEV_STAGE_SECONDS)"
    if [ -n "${DEV_TOTAL_SECONDS:-}" ] && [ $((DEV_TOTAL_SECONDS - began)) -lt "$seconds" ]; then
        seconds=$((DEV_TOTAL_SECONDS - began))
        limit="the limit of $DEV_TOTAL_SECONDS s for all stages (DEV_TOTAL_SECONDS)"
    fi
    [ ! -t 0 ] || foreground=(--foreground)
    is_among "$1" "${root_stages[@]}" || prefix=(as_owner)
    ! is_among "$1" "${background_stages[@]}" || prefix+=("${at_idle_priority[@]}")
    [ "$1" != clang-tidy ] || prefix+=(env "DEV_TIDY_SECONDS=$(tidy_seconds_within "$seconds")")
    limit_reached=''
    printf '\n== %s\n' "$1"
    if [ "$seconds" -gt 0 ]; then
        "${prefix[@]}" timeout "${foreground[@]}" --kill-after=60 "$seconds" "$root/dev" ci "$1" && return
        [ $((SECONDS - began)) -ge "$seconds" ] || return 1
    fi
    limit_reached="ended by $limit"
    say "dev: stage '$1' was $limit_reached" >&2
    return 1
}
