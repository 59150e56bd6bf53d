# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# Running what was built: the simulator, the fuzzers, the demo.

sim() {
    need build
    if [ "${1:-}" = mutants ]; then
        shift
        compile release shoal-mutants >&2
        "$root/build/release/chaos/shoal-mutants" "$@"
        return
    fi
    if [ "${1:-}" = operator ]; then
        shift
        compile release shoal-operator >&2
        "$root/build/release/chaos/operator/shoal-operator" "$@"
        return
    fi
    if [ "${1:-}" = membership ]; then
        shift
        compile release shoal-crowd >&2
        "$root/build/release/chaos/crowd/shoal-crowd" "$@"
        return
    fi
    if [ "${1:-}" = scale ]; then
        shift
        compile release shoal-scale >&2
        # The run mostly waits for memory, so it gets huge pages and a larger cache of free blocks.
        GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.mxfast=0:glibc.malloc.tcache_count=200 \
            "$root/build/release/chaos/shoal-scale" "$@"
        return
    fi
    if [ "${1:-}" = year ]; then
        shift
        compile release shoal-year >&2
        "$root/build/release/chaos/year/shoal-year" "$@"
        return
    fi
    compile release shoal-sim >&2
    "$root/build/release/chaos/shoal-sim" "$@"
}

# How much a simulated node costs; --long adds the large cluster, which takes many minutes.
bench() {
    case ${1:-} in
        address | build | data | docker | first-light | full | gateway | membership | images | large | network | \
            page | nacos | registry | release | schedulers | schedules | waiting)
            "bench_${1/-/_}" "${@:2}"
            return
            ;;
        --repeat)
            python3 -B tests/bench/repeat.py "${2:-}" "$root/dev" bench "${@:3}"
            return
            ;;
    esac
    need build
    compile release shoal-sim >&2
    bench_sim '5 nodes' --nodes 5 --seeds 40
    bench_sim '100 nodes, full stack' --nodes 100 --seeds 3
    [ "${1:-}" != --long ] || bench_sim '1000 nodes, 10 records each' --nodes 1000 --records 10 --seed 1 --duration 5
}

bench_build() {
    need test
    python3 -B scripts/dev/build_time/measure.py --jobs "$(jobs_count)" "$@"
}

# What standbys, a move and a takeover cost a real database.
bench_data() { bench_with_database data "$@"; }

# How long a site on two nodes is down after a power cut.
bench_address() {
    need bench
    bench_with_database address "$@"
}

bench_with_database() {
    have_root || die "this creates real containers and file systems, and needs root: sudo ./dev bench $1"
    need ci
    compile release shoal >&2
    as_root 'making images of real servers' python3 -B tests/images/real_images.py >/dev/null
    as_root 'measuring with real containers' env KEEPALIVED="$kept/keepalived" \
        PYTHONPATH="$root/scripts/lab:$root/scripts/demo:$root/tests/process:$root/tests/containerd:$root/tests/images" \
        tests/bench/alone.py "$1_rounds.py" "${@:2}"
}

# Real containers: how fast they start beside bare calls of containerd, and are replaced.
bench_first_light() {
    have_root || die 'this creates real containers and networks, and needs root: sudo ./dev bench first-light'
    need ci
    compile release shoal bare_start containerd_test_image >&2
    as_root 'measuring with real containers' tests/bench/first_light.py "$@"
}

# Services on nodes that a backlog keeps full.
bench_full() {
    have_root || die 'this creates real containers and networks, and needs root: sudo ./dev bench full'
    need ci
    compile release shoal >&2
    as_root 'measuring with real containers' env \
        PYTHONPATH="$root/scripts/lab:$root/scripts/demo:$root/tests/process:$root/tests/containerd:$root/tests/images" \
        tests/bench/alone.py full_rounds.py "$@"
}

# The gateway beside other proxies. Traefik and Caddy come from conda-forge, if micromamba is there.
bench_gateway() {
    local found=$kept/peers/usr programs=$kept/proxies
    have_root || die 'this creates its own network, and needs root: sudo ./dev bench gateway'
    need bench
    if [ ! -x "$programs/bin/traefik" ] && command -v micromamba >/dev/null; then
        micromamba create -y -q -p "$programs" --override-channels -c conda-forge traefik caddy
    fi
    compile release shoal >&2
    as_root 'measuring in a network of its own' env WRK="$found/bin/wrk" PROXIES="$programs/bin" \
        LD_LIBRARY_PATH="$found/lib/$(uname -m)-linux-gnu" PYTHONPATH="$root/tests/process" \
        tests/bench/alone.py gateway_rounds.py "$@"
}

# Images out of a registry, to one node and to many, beside as many pulls by containerd's own client.
bench_images() {
    have_root || die 'this creates real containers, and needs root: sudo ./dev bench images'
    need ci
    compile release shoal >&2
    as_root 'measuring with real containers' tests/bench/images.py "$@"
}

# 200 real agents, of which some are killed.
bench_large() {
    have_root || die 'this creates its own network, and needs root: sudo ./dev bench large'
    need build
    compile release shoal >&2
    as_root 'measuring in a network of its own' env PYTHONPATH="$root/tests/process" tests/bench/alone.py large_rounds.py "$@"
}

# The ways to a container, beside a plain veth and HAProxy.
bench_network() {
    have_root || die 'this creates real containers and networks, and needs root: sudo ./dev bench network'
    need ci
    compile release shoal >&2
    as_root 'measuring with real containers' tests/bench/network.py "$@"
}

# How fast agents know of one another, beside serf's.
bench_membership() {
    have_root || die 'this creates its own network, and needs root: sudo ./dev bench membership'
    if [[ " $* " == *' --shoal-only '* || " $* " == *' --revocation '* ]]; then need build; else need bench; fi
    compile release shoal >&2
    as_root 'measuring in a network of its own' env SERF="$serf" tests/bench/alone.py membership_rounds.py "$@"
}

# Writes, watchers and names, beside etcd and unbound.
bench_registry() {
    local found=$kept/peers/usr
    have_root || die 'this creates its own network, and needs root: sudo ./dev bench registry'
    need bench
    compile release shoal >&2
    as_root 'measuring in a network of its own' env ETCD="$found/bin/etcd" WRK="$found/bin/wrk" \
        DNSPERF="$found/bin/dnsperf" UNBOUND="$found/sbin/unbound" LD_LIBRARY_PATH="$found/lib/$(uname -m)-linux-gnu" \
        tests/bench/alone.py registry_rounds.py "$@"
}

# The web page with 100 nodes. An argument names a directory for screenshots.
bench_page() {
    have_root || die 'this creates its own network, and needs root: sudo ./dev bench page'
    need ci
    compile release shoal >&2
    as_root 'measuring in a network of its own' env PYTHONPATH="$root/tests/process" tests/bench/alone.py page_rounds.py "$@"
}

# shoal beside Docker Swarm, Nomad and Kubernetes, all on the containerd of Debian 13. Nomad and Kubernetes come from
# conda-forge, if micromamba is there. The measurement reports a peer that could not be fetched.
bench_schedulers() {
    local debian=$kept/schedulers-debian conda=$kept/schedulers-conda
    have_root || die 'this creates real containers and networks, and needs root: sudo ./dev bench schedulers'
    need ci
    [ -x "$debian/usr/sbin/dockerd" ] ||
        unpack_with download_from_debian_13 "$debian" "$docker_daemon_package" containerd etcd-server
    if [ ! -x "$conda/bin/kubelet" ] && command -v micromamba >/dev/null; then
        micromamba create -y -q -p "$conda" --override-channels -c conda-forge \
            nomad=1.11 kubernetes-server=1.34 kubernetes-node=1.34 cni-plugins ||
            say 'warning: could not fetch Nomad and Kubernetes' >&2
    fi
    [ -n "${SHOAL:-}" ] || compile release shoal >&2
    as_root 'measuring with real containers' env PATH="$debian/usr/bin:$debian/usr/sbin:$PATH:/usr/sbin" \
        DOCKERD="$debian/usr/sbin/dockerd" ETCD="$debian/usr/bin/etcd" NOMAD="$conda/bin/nomad" KUBERNETES="$conda" \
        SHOAL="${SHOAL:-$root/build/release/cli/shoal}" \
        PYTHONPATH="$root/scripts/lab:$root/scripts/demo:$root/tests/process:$root/tests/containerd" \
        tests/bench/alone.py scheduler_rounds.py "$@"
}

# Ticks under kills, and what idle schedules cost.
bench_schedules() { bench_with_fake_runtime schedules.py "$@"; }

# Lists and followed logs at the Docker API, compared with shoal's own API.
bench_docker() { bench_with_fake_runtime docker_rounds.py "$@"; }

# Idle gRPC connections at the Nacos API, and pushes to them.
bench_nacos() {
    service_clients
    bench_with_fake_runtime nacos_rounds.py "$@"
}

# Jobs that fit on no node.
bench_waiting() { bench_with_fake_runtime waiting_rounds.py "$@"; }

# A release of 100 services.
bench_release() { bench_with_fake_runtime release_rounds.py "$@"; }

# SHOAL=PATH measures that program, and builds nothing.
bench_with_fake_runtime() {
    local program=${SHOAL:-$root/build/release/cli/shoal}
    [[ $program == /* ]] || program=${OLDPWD:-$root}/$program
    if [ -z "${SHOAL:-}" ]; then
        need build
        compile release shoal >&2
    fi
    [[ -f $program && -x $program ]] || usage "SHOAL names no program: $program"
    SHOAL=$program PYTHONPATH="$root/tests/process" PYTHONDONTWRITEBYTECODE=1 \
        python3 "$root/tests/bench/$1" "${@:2}"
}

bench_sim() {
    local what=$1 figure
    shift
    "$root/build/release/chaos/shoal-sim" "$@" >"$root/build/bench.log" || die "the simulation failed; see build/bench.log"
    figure=$(sed -n 's/.* \([0-9.]* node-hours per CPU second\)$/\1/p' "$root/build/bench.log")
    say "bench: $what: $figure"
}

# fuzz [TARGET] [SECONDS], the seconds being each target's. What was learnt stays in build/corpus;
# what broke, in build/crashes. With fuzz_seed set, every run tries the same inputs in the same order.
fuzz() {
    local only='' seconds=60
    case ${1:-} in
        '') ;;
        *[!0-9]*)
            only=$1
            seconds=${2:-60}
            ;;
        *) seconds=$1 ;;
    esac
    need ci
    if [ -n "$only" ]; then
        grep -qxF -- "$only" <<<"$(fuzz_targets)" || usage "no fuzz target '$only'; there are: $(fuzz_targets | tr '\n' ' ')"
        compile sanitized "$only"
        fuzz_one "$only" "$seconds"
        return
    fi
    compile sanitized fuzzers
    local all
    mapfile -t all < <(fuzz_targets)
    fuzz_all "$seconds" "${all[@]}"
}

# fuzz_all SECONDS TARGET..: two at a time, what the smallest machine that builds this carries. All get
# their turn, so that one run names everything that fails.
fuzz_all() {
    local seconds=$1 target pids=() failed=''
    shift
    for target in "$@"; do
        fuzz_one "$target" "$seconds" &
        pids+=($!)
        [ "${#pids[@]}" -ge 2 ] || continue
        wait "${pids[0]}" || failed=yes
        pids=("${pids[@]:1}")
    done
    for target in "${pids[@]}"; do wait "$target" || failed=yes; done
    [ -z "$failed" ] || die 'some fuzz targets failed'
}

fuzz_targets() { (cd tests/fuzz && printf '%s\n' *_fuzz.cpp */*_fuzz.cpp) | sed 's|.*/||; s/\.cpp$//'; }

fuzz_one() {
    local target=$1 seconds=$2 corpus=$root/build/corpus/$1 log=$root/build/sanitized/$1.log
    mkdir -p "$corpus" "$root/build/crashes"
    [ ! -d "tests/fuzz/seeds/$target" ] || cp "tests/fuzz/seeds/$target"/* "$corpus"
    # Long inputs from the start: a machine's bugs lie many steps deep. Leaks are looked for once, at the end.
    # In a short run of a large program, the entropic schedule would take three quarters of the time.
    "$root/build/sanitized/tests/fuzz/$target" -max_total_time="$seconds" -timeout=10 -rss_limit_mb=2048 \
        -len_control=0 -detect_leaks=0 -entropic=0 ${fuzz_seed:+-seed=$fuzz_seed} \
        -artifact_prefix="$root/build/crashes/$target-" "$corpus" >"$log" 2>&1 || {
        tail -n 60 "$log" >&2
        die "$target failed; the input is in build/crashes; replay: build/sanitized/tests/fuzz/$target FILE"
    }
    say "$target: $(grep -E '^Done [0-9]+ runs' "$log" || tail -n 1 "$log")"
}

# Does what README.md promises hold, with real containers? Said at once when it cannot be tried.
demo() {
    have_root || die 'the demo creates real containers and networks, and needs root: sudo ./dev demo. Without root: scripts/three-nodes up'
    need run
    compile dev shoal >&2
    as_root 'the demo with real containers' env SHOAL="${SHOAL:-$root/build/dev/cli/shoal}" scripts/demo/demo.py
}
