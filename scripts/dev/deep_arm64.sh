# shellcheck shell=bash disable=SC2154  # root comes from ./dev, sysroot from arm64.sh
# The deep part `arm64`: the cross build under qemu-user, compared with the build for this machine.

deep_arm64() {
    need arm64
    compile release shoal shoal-sim >&2
    compile arm64 shoal shoal-sim >&2
    arm64_traces
    arm64_agents
    arm64_unit_tests
}

arm64_traces() {
    local run options
    for run in '--nodes 20 --seeds 3' '--nodes 5 --seeds 10 --hostile' '--nodes 10 --seeds 3 --records 20'; do
        read -r -a options <<<"$run --hash"
        "$root/build/release/chaos/shoal-sim" "${options[@]}" >"$root/build/hashes-release"
        qemu-aarch64 -L "$sysroot" "$root/build/arm64/chaos/shoal-sim" "${options[@]}" >"$root/build/hashes-arm64"
        [ -s "$root/build/hashes-release" ] || die "shoal-sim $run printed no hashes"
        diff "$root/build/hashes-release" "$root/build/hashes-arm64" >&2 || die "amd64 and arm64 differ in: shoal-sim $run"
        say "amd64 and arm64 have the same $(wc -l <"$root/build/hashes-arm64") traces for $run"
    done
}

arm64_agents() {
    SHOAL=$root/build/release/cli/shoal SHOAL_ARM64="qemu-aarch64 -L '$sysroot' '$root/build/arm64/cli/shoal'" \
        python3 -B tests/process/two_architectures.py
}

# ctest starts each program with the emulator (cmake/arm64.cmake).
arm64_unit_tests() {
    local programs
    mapfile -t programs < <(ctest --test-dir "$root/build/release" -N -L unit | sed -n 's/.*: \(.*\)\.unit$/\1_tests/p' | grep -vx os_tests)
    compile arm64 "${programs[@]}" >&2
    # qemu-user 7.2 has no openat2, and its posix_spawn cannot report that a program is missing.
    local unsupported=(CopyFiles.AnInstallationKeepsDataThatIsInItsWayAndCanBeRepeated
        CopyFiles.TheCopyOfAHostFileBecomesAVolume Process.ReportsAMissingProgram
        DockerLogin.GoesWithoutAHelperThatIsOfNoUseAndSaysSo)
    say "not run, because the emulator lacks their system calls: ${unsupported[*]}"
    local filter
    filter=-$(IFS=: && echo "${unsupported[*]}")
    GTEST_FILTER=$filter run_tests arm64 unit -E '^(chaos|cli|os)\.unit$'
    # The tests of cli and os share a program, and ctest would replace the filter with their own.
    GTEST_FILTER=$filter qemu-aarch64 -L "$sysroot" "$root/build/arm64/tests/cli/cli_tests" --gtest_brief=1
    # Under emulation, the simulator's tests can exceed ctest's time limit, which is set for native programs.
    both 'arm64_simulator_tests All/ScenarioSeeds.*' 'arm64_simulator_tests -All/ScenarioSeeds.*'
}

# arm64_simulator_tests FILTER
arm64_simulator_tests() {
    timeout 1h qemu-aarch64 -L "$sysroot" "$root/build/arm64/tests/chaos/chaos_tests" --gtest_brief=1 --gtest_filter="$1"
}
