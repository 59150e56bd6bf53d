# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# The deep tests: what takes minutes and seldom finds anything new. Each run of `./dev ci` has one part (plan.sh).

# A part takes at most eight minutes with a full compiler cache, so that the gate takes 45. Split one that outgrows that.
# Parts with real agents alternate with the others.
deep_parts=(cli data mutants databases threads demo traces soak faces package simulator daemon1 scale daemon2 fuzz
    chaos host daemon3 scenarios operations sim containers seeds stacks year certificates callers features daemon4
    import install operator vpn night etcd sentinel rabbitmq zookeeper postgres git)
asked_parts=(tidy consul docker compose openapi s3 java hadoop monitoring arm64) # never in the gate

# deep [PART..]: without any, all of them.
deep() {
    local part began
    [ $# -gt 0 ] || set -- "${deep_parts[@]}"
    for part in "$@"; do
        is_among "$part" "${deep_parts[@]}" "${asked_parts[@]}" ||
            usage "no deep part '$part'; there are: ${deep_parts[*]} ${asked_parts[*]}"
    done
    need ci
    hide_caller_from_tests
    for part in "$@"; do
        say "== deep: $part"
        began=$SECONDS
        "deep_$part"
        say "== deep: $part passed after $((SECONDS - began)) s"
    done
}

# The tests of real processes, with the daemon's own code under the sanitizers. Two of them are about the allocator,
# which a sanitizer replaces: `mishaps` makes it fail, and `contents` bounds the memory that it keeps.
# `many_instances` does not finish within its ten minutes on two cores with unoptimised agents.
daemon_quarter() {
    with_sanitized_agent shoal-sanitized-daemon -R '^process\.' -E '^process\.(contents|many_instances|mishaps)$' -I "$1,,4"
}

deep_daemon1() { daemon_quarter 1; }
deep_daemon2() { daemon_quarter 2; }
deep_daemon3() { daemon_quarter 3; }
deep_daemon4() { daemon_quarter 4; }

# Tests with real containers, with the clients of containerd, of registries and of the kernel under the sanitizers.
deep_containers() {
    with_sanitized_agent shoal-sanitized-containers \
        -R '^containerd\.(agent|bridge|causes|exec|images|logs|names|networks|shutdown|tunnel|volumes)$'
}

# with_sanitized_agent PROGRAM CTEST_ARGUMENT..: a test may take an agent that died for one that it has killed,
# so reports go to files, and any of them is a failure.
with_sanitized_agent() {
    local program=$root/build/release/cli/$1 reports status=0
    compile release "$1" test_programs
    nm "$program" | grep __asan_report_load >/dev/null || die "$program has no sanitizer"
    reports=$root/build/sanitizer-reports
    rm -rf "$reports" && mkdir -m 777 "$reports"
    SHOAL_TEST_AGENT=$program ASAN_OPTIONS=log_path=$reports/report:quarantine_size_mb=16 \
        UBSAN_OPTIONS=log_path=$reports/report:print_stacktrace=1 run_waiting_tests "${@:2}" || status=1
    if compgen -G "$reports/*" >/dev/null; then
        head -n 60 "$reports"/* >&2
        die "the sanitizers have reported faults: $reports"
    fi
    return "$status"
}

# What reads bytes from the world, under the sanitizers: unit tests, and the fuzz targets that the gate leaves out.
face_fuzzers='^host_(consul|docker|eureka|marathon|nacos|prometheus|spring)_'

deep_host() {
    under_sanitizers "$(fuzz_targets | grep -E '^(host|registry)_' | grep -vE "$face_fuzzers")" host registry network rocks
}

deep_faces() {
    local fuzzers
    mapfile -t fuzzers < <(fuzz_targets | grep -E "$face_fuzzers")
    compile sanitized "${fuzzers[@]}"
    fuzz_seed=1 fuzz_all 40 "${fuzzers[@]}"
}

cli_fuzzers='^(api|compose|copier|job|manifests)_'

deep_cli() { under_sanitizers "$(fuzz_targets | grep -E "$cli_fuzzers")" api compose manifests cli; }

# Two processes share the tests.
deep_simulator() {
    local tests="$root/build/sanitized/tests/chaos/chaos_tests --gtest_brief=1"
    compile sanitized crowd_tests chaos_tests operator_tests
    run_tests sanitized unit -R '^(crowd|operator)\.unit$'
    GTEST_TOTAL_SHARDS=2 both "env GTEST_SHARD_INDEX=0 $tests" "env GTEST_SHARD_INDEX=1 $tests"
}

# The fuzz targets that no other part has. The gate runs them for 5 seconds only.
deep_fuzz() {
    local fuzzers
    mapfile -t fuzzers < <(fuzz_targets | grep -vE "^(host|registry)_|$cli_fuzzers")
    compile sanitized "${fuzzers[@]}"
    fuzz_seed=1 fuzz_all 30 "${fuzzers[@]}"
}

# under_sanitizers FUZZERS TEST..: these unit tests; then the fuzz targets, one a line, longer than the gate has.
under_sanitizers() {
    local tests=("${@:2}") fuzzers
    mapfile -t fuzzers <<<"$1"
    compile sanitized "${tests[@]/%/_tests}" "${fuzzers[@]}"
    run_tests sanitized unit -R "^($(any_of "${tests[@]}"))\.unit$"
    fuzz_seed=1 fuzz_all 15 "${fuzzers[@]}"
}

# Only the daemon has threads.
deep_threads() {
    compile tsan host_tests network_world_tests
    run_tests tsan unit -R '^host\.unit$'
    run_tests tsan network
}

# The other compiler's optimiser must not change the order of anything.
deep_traces() { same_traces clang; }

deep_sim() { sweep 20 100; }

deep_scenarios() {
    compile release shoal-sim >&2
    both 'sim --scenario all --keep-going --seeds 10' 'sim --scenario all --keep-going --first-seed 11 --seeds 10'
}

# Generated commands and faults on full nodes, from seeds that nobody has tried.
deep_operator() { operator_sweep "${first_seed:-$(date +%s)000}" 1600; }

# Large clusters: how fast changes spread, idle traffic, the loss of a tenth of the nodes, and packing.
deep_scale() {
    compile release shoal-scale >&2
    both 'sim scale 100 300' 'sim scale --packing 40 100'
}

# 400 days take longer than the gate has, so year_options can shorten the run.
deep_year() {
    # shellcheck disable=SC2086  # a list of options
    sim year ${year_options:-}
}

# Small clusters, which most people have: 3,000 short runs of seeds that nobody has tried. All of them are
# run, whatever fails, and each that fails says how it is replayed.
deep_seeds() {
    local first=${first_seed:-$(date +%s)000}
    compile release shoal-sim >&2
    say "small clusters from seed $first on; to repeat: first_seed=$first ./dev test deep seeds"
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

# One package and its tarball in a new root of each Debian, without a running systemd; ./dev vm has one that runs.
deep_package() {
    local release
    package
    for release in $(releases_for_package); do
        try_package "$release" package
        try_package "$release" tarball
    done
}

# install.sh, `node add` and `cluster upgrade` over real SSH. install_cases selects cases, and SHOAL another program.
deep_install() {
    # shellcheck disable=SC2086  # a list of names
    run_install_script release scripts/lab/world.py python3 "$root/tests/install/cases.py" ${install_cases:-}
}

# Real containers, interrupted and beside one another.
deep_demo() {
    compile release test_programs shoal
    run_tests release deep -R '^containerd\.(demo|isolation)$'
}

# Ten projects as people have them, on the images of real servers; databases that lose a node.
deep_stacks() {
    compile release test_programs shoal
    run_tests release deep -R '^containerd\.(stacks|failover|kubernetes)$'
}

# clustered_application PART: it goes through an upgrade, a restart and the power cut of each node.
clustered_application() {
    compile release shoal
    run_tests release deep -R "^clustered\.$1\."
}

deep_etcd() { clustered_application etcd; }
deep_sentinel() { clustered_application sentinel; }
deep_rabbitmq() { clustered_application rabbitmq; }
deep_zookeeper() { clustered_application zookeeper; }

# PostgreSQL with Patroni. Each of its three roles suffers postgres_cuts power cuts and postgres_partitions partitions.
deep_postgres() {
    compile release shoal >&2
    as_root 'making images' python3 -B tests/images/real_images.py postgres
    as_root 'running real containers' env SHOAL="$root/build/release/cli/shoal" \
        postgres_cuts="${postgres_cuts:-1}" postgres_partitions="${postgres_partitions:-1}" \
        PYTHONPATH="$root/tests/process:$root/tests/containerd:$root/tests/guarantees:$root/tests/images:$root/scripts/lab:$root/scripts/demo" \
        python3 -B scripts/lab/world.py python3 -B "$root/tests/clustered/test_postgres.py"
}

# Releases, drains and reboots, while clients count their requests.
deep_operations() {
    compile release test_programs shoal
    run_tests release deep -R '^containerd\.(real_)?operations$'
}

# Nodes behind NAT, without a VPN and with that of the guide.
deep_vpn() {
    compile release shoal containerd_test_image
    run_tests release deep -R '^containerd\.(nat|vpn)$'
}

# Orders by DNS-01 while nodes, providers and name servers fail, and the example providers.
deep_certificates() {
    compile release shoal
    run_tests release deep -R '^containerd\.(dns01_outages|provider_examples)$'
}

# Standbys and moves with full disks, cut links and power cuts, and what commands say of them.
deep_data() {
    compile release test_programs shoal
    run_tests release deep -R '^(containerd\.standby_outages|process\.said_once)$'
}

# 100 standby copies of databases under write load: 25 in each of four tests.
deep_databases() {
    compile release shoal
    run_tests release deep -R '^containerd\.many_database_copies$'
}

deep_import() {
    compile release shoal
    run_tests release deep -R '^containerd\.docker_import'
}

# Three agents, busy for an hour, or for as long as soak_minutes says.
deep_soak() {
    compile release shoal >&2
    as_root 'real containers for a while' tests/soak/soak.py "${soak_minutes:-60}"
}

# The guarantees under random operations and faults: half of chaos_minutes on five nodes, and half on one to three.
deep_chaos() {
    local half=$(((${chaos_minutes:-30} + 1) / 2)) seed=${first_seed:-$(date +%s)}
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --minutes "$half" --nodes 5 --actions $((2 * half))
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --minutes "$half"
}

# Short runs with two teams, pauses, an address, releases, takeovers, dependencies and images. chaos_minutes scales them.
deep_features() {
    local half=$(((${chaos_minutes:-30} + 1) / 2)) seed=${first_seed:-$(date +%s)}
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --teams --actions $((4 * half))
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --pauses "$half"
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --address --actions $((2 * half))
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --releases --actions $((3 * half))
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --failover --actions "$half"
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --dependencies --actions "$half"
    SHOAL=$root/build/release/cli/shoal chaos --seed "$seed" --images --actions "$half"
}

# Three power cuts on two and on three full nodes, which mostly wait, so both run at once.
deep_night() {
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal both 'short_night 2' 'short_night 3'
}

short_night() (
    set -o pipefail
    chaos --night --nodes "$1" --cuts 3 --quiet 10s | sed -u "s/^/$1 nodes: /"
)

# Replicas that register themselves, while callers keep their lists; and services that take turns.
deep_callers() {
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal chaos --seed "${first_seed:-$(date +%s)}" --callers --actions 8
    SHOAL=$root/build/release/cli/shoal chaos --seed "${first_seed:-$(date +%s)}" --members --actions 4
}

# clang-tidy over every source: hours on two cores, so only by hand.
deep_tidy() { lint_all; }

# Traefik and the command `consul` themselves. Debian has neither, nor micromamba, so only by hand.
deep_consul() {
    # shellcheck disable=SC2154  # in scripts/dev/setup.sh
    local programs=$kept/consul
    conda_environment "$programs" traefik consul
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin python3 -B tests/process/consul_programs.py
}

# Real clients of the Docker API. They come from conda-forge, so only by hand.
deep_docker() {
    # shellcheck disable=SC2154  # in scripts/dev/setup.sh
    local programs=$kept/docker
    conda_environment "$programs" docker-cli docker-compose traefik
    compile release shoal containerd_test_image >&2
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin python3 -B tests/process/docker_programs.py
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin \
        SHOAL_TEST_IMAGE=$root/build/release/tests/containerd/busybox.tar \
        PYTHONPATH=$root/tests/process:$root/scripts/lab:$root/scripts/demo \
        python3 -B scripts/lab/world.py python3 -B "$root/tests/containerd/traefik_container.py"
}

# A cluster with a real database is restored from S3. The server comes from conda-forge, so only by hand.
deep_s3() {
    # shellcheck disable=SC2154  # in scripts/dev/setup.sh
    local programs=$kept/rclone
    conda_environment "$programs" rclone
    compile release shoal >&2
    python3 -B tests/images/real_images.py
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin \
        PYTHONPATH=$root/tests/process:$root/tests/images \
        python3 -B scripts/lab/world.py python3 -B "$root/tests/containerd/backup_s3.py"
}

# Generated requests against the OpenAPI document. Schemathesis comes from PyPI, so only by hand.
deep_openapi() {
    local programs=$kept/schemathesis
    if [ ! -x "$programs/bin/schemathesis" ]; then
        python3 -m venv "$programs" || die 'Schemathesis comes from PyPI: install the module venv of Python first'
        "$programs/bin/pip" install --quiet schemathesis==4.32.5
    fi
    compile release shoal >&2
    as_root 'testing in a network of its own' env SHOAL="$root/build/release/cli/shoal" \
        SCHEMATHESIS="$programs/bin/schemathesis" \
        python3 -B scripts/lab/world.py python3 -B "$root/tests/process/openapi_conformance.py"
}

# The jobs that `up` sends against `docker-compose config`. It comes from conda-forge, so only by hand.
deep_compose() {
    # shellcheck disable=SC2154  # in scripts/dev/setup.sh
    local programs=$kept/compose
    conda_environment "$programs" docker-compose
    compile release shoal >&2
    SHOAL=$root/build/release/cli/shoal SHOAL_TEST_PROGRAMS=$programs/bin SHOAL_SOURCE_DIR=$root \
        PYTHONPATH=$root/tests/containerd python3 -B tests/process/compose_differential.py
}

need_java() {
    check_tool Java 25 jlink --version
    check_tool Maven 3.10 mvn --batch-mode --version
}

# Spring Cloud, Dubbo and Nacos' Python SDK. They come from Maven Central and PyPI, so only by hand.
# java_cases selects cases, and SHOAL another program.
deep_java() {
    local program=${SHOAL:-$root/build/release/cli/shoal} cases command
    [[ $program == /* ]] || program=${OLDPWD:-$root}/$program
    need_java
    read -ra cases <<<"${java_cases:-}"
    command=(env SHOAL="$program" XDG_CACHE_HOME="${kept%/*}" PYTHONPATH="$root/tests/images"
        python3 -B "$root/tests/java/run_cases.py" "${cases[@]}")
    "${command[@]}" --prepare
    [ -n "${SHOAL:-}" ] || compile release shoal >&2
    [[ -f $program && -x $program ]] || usage "SHOAL names no program: $program"
    as_root 'running real containers' "${command[@]}"
}

# A MapReduce job beside a web service, during a power cut.
deep_hadoop() {
    local command
    need_java
    command=(env SHOAL="$root/build/release/cli/shoal" XDG_CACHE_HOME="${kept%/*}"
        PYTHONPATH="$root/tests/process:$root/tests/containerd:$root/tests/images:$root/tests/java:$root/scripts/lab:$root/scripts/demo"
        python3 -B)
    "${command[@]}" "$root/tests/hadoop/hadoop_image.py"
    compile release shoal >&2
    as_root 'running real containers' "${command[@]}" "$root/scripts/lab/world.py" python3 -B "$root/tests/hadoop/word_count.py"
}

# example_test NAME [VARIABLE=VALUE..]: runs tests/examples/NAME.py with real containers.
example_test() {
    compile release shoal containerd_test_image >&2
    as_root 'running real containers' env SHOAL="$root/build/release/cli/shoal" "${@:2}" \
        SHOAL_TEST_IMAGE="$root/build/release/tests/containerd/busybox.tar" \
        PYTHONPATH="$root/tests/process:$root/tests/containerd:$root/scripts/lab:$root/scripts/demo" \
        python3 -B scripts/lab/world.py python3 -B "$root/tests/examples/$1.py"
}

deep_git() { example_test deploy_from_git; }

# The log store and its collector have no packages, so they are built from their Go modules, and only by hand.
deep_monitoring() {
    local logs=v1.52.5 telegraf=v1.41.0
    local programs=$kept/monitoring-$logs-$telegraf
    if [ ! -x "$programs/victoria-logs" ] || [ ! -x "$programs/telegraf" ]; then
        check_tool Go 1.27 go version
        CGO_ENABLED=0 GOBIN=$programs go install github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs@$logs
        CGO_ENABLED=0 GOBIN=$programs go install -tags custom,inputs.docker_log,outputs.http,serializers.template \
            github.com/influxdata/telegraf/cmd/telegraf@$telegraf
    fi
    ln -sf "$kept/clients/usr/bin/prometheus" "$programs"
    example_test monitoring SHOAL_TEST_PROGRAMS="$programs"
}
