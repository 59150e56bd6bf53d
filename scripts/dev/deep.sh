# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The deep tests: what takes minutes and seldom finds anything new. Each run of `./dev test` has one part.

deep_parts=(host cli threads clang sim mutants package demo stacks soak)
asked_parts=(tidy consul) # never in the gate

# deep [PART..]: without any, all of them.
deep() {
    local part
    [ $# -gt 0 ] || set -- "${deep_parts[@]}"
    for part in "$@"; do
        [[ " ${deep_parts[*]} ${asked_parts[*]} " == *" $part "* ]] ||
            usage "no deep part '$part'; there are: ${deep_parts[*]} ${asked_parts[*]}"
    done
    need test
    for part in "$@"; do
        say "== deep: $part"
        "deep_$part"
    done
}

# What reads bytes from the world, under the sanitizers. In two parts, for compiling both takes half an hour.
host_fuzzers='^(host|registry)_'

deep_host() { under_sanitizers "$(fuzz_targets | grep -E "$host_fuzzers")" host registry network rocks; }

deep_cli() { under_sanitizers "$(fuzz_targets | grep -vE "$host_fuzzers")" api compose cli crowd chaos; }

# under_sanitizers FUZZERS TEST..: these unit tests; then the fuzz targets, one a line, longer than the gate has.
under_sanitizers() {
    local tests=("${@:2}") fuzzers
    mapfile -t fuzzers <<<"$1"
    compile sanitized "${tests[@]/%/_tests}" "${fuzzers[@]}"
    run_tests sanitized unit -R "^($(any_of "${tests[@]}"))\.unit$"
    fuzz_seed=1 fuzz_all 15 "${fuzzers[@]}"
}

# Threads exist in node/host only.
deep_threads() {
    compile tsan host_tests network_world_tests
    run_tests tsan unit -R '^host\.unit$'
    run_tests tsan network
}

# Everything under the other compiler, for its warnings and its idea of the order of things.
deep_clang() {
    compile clang
    same_traces clang
}

deep_sim() {
    sweep 20 100
    untried_seeds
}

# Small clusters, which most people have: 3,000 short runs of seeds that nobody has tried. All of them are
# run, whatever fails, and each that fails says how it is replayed.
untried_seeds() {
    local first=${first_seed:-$(date +%s)000}
    compile release shoal-sim >&2
    say "small clusters from seed $first on; the same again: first_seed=$first ./dev test deep sim"
    both "small_clusters $first 1 2 5" "small_clusters $first 3 4"
}

# small_clusters FIRST NODES..: 600 seeds of each size.
small_clusters() {
    local first=$1 nodes kind log failed=''
    shift
    for nodes in "$@"; do
        for kind in '--seeds 300 --duration 30' '--seeds 150 --duration 8' '--seeds 20 --duration 120' \
            '--seeds 65 --records 20' '--seeds 65 --hostile'; do
            log=$root/build/small-$nodes.log
            # shellcheck disable=SC2086
            if ! "$root/build/release/chaos/shoal-sim" --keep-going --nodes "$nodes" --first-seed "$first" $kind >"$log"; then
                failed=yes
                grep -v ': ok ' "$log"
            fi
            first=$((first + 300))  # Longer or shorter, one seed begins alike.
        done
        say "$nodes nodes: done"
    done
    [ -z "$failed" ]
}

deep_mutants() { mutants 2 1; }

# The package, and its scripts in a new Debian without a running system; ./dev vm has one that runs.
deep_package() {
    package
    try_package "$(package_file)"
}

# Real containers, interrupted and beside one another.
deep_demo() {
    compile release test_programs shoal
    run_tests release deep -R '^containerd\.(demo|isolation)$'
}

# Ten projects as people have them, on the images of real servers; databases that lose a node.
deep_stacks() {
    compile release test_programs shoal
    run_tests release deep -R '^containerd\.(stacks|failover)$'
}

# Three agents, busy for an hour, or for as long as soak_minutes says.
deep_soak() {
    compile release shoal >&2
    as_root 'real containers for a while' tests/soak/soak.py "${soak_minutes:-60}"
}

# clang-tidy over every source: hours on two cores, so only by hand.
deep_tidy() { lint_all; }

# Traefik and the command `consul` themselves. Debian has neither, nor micromamba, so only by hand.
deep_consul() {
    # shellcheck disable=SC2154  # in scripts/dev/setup.sh
    local programs=$kept/consul
    if [ ! -x "$programs/bin/traefik" ] || [ ! -x "$programs/bin/consul" ]; then
        command -v micromamba >/dev/null || die 'Traefik and consul come from conda-forge: install micromamba first'
        micromamba create -y -q -p "$programs" --override-channels -c conda-forge traefik consul
    fi
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin python3 -B tests/process/consul_programs.py
}
