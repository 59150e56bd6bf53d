# shellcheck shell=bash disable=SC2154  # root comes from ./dev
# What every verb uses: talking, failing, how many jobs the machine carries.

say() { printf '%s\n' "$*"; }
die() { printf 'dev: %s\n' "$*" >&2; exit 1; }
usage() { printf 'dev: %s\n' "$*" >&2; exit 2; }

# is_among WORD WORDS..
is_among() {
    local word
    for word in "${@:2}"; do [ "$word" != "$1" ] || return 0; done
    return 1
}

# One compiler of this code can take 2.5 GiB; more of them than memory swap instead of building.
jobs_count() {
    local cores memory
    cores=$(nproc)
    memory=$(awk '/^MemAvailable:/ { print int($2 / 2621440) }' /proc/meminfo)
    [ "$memory" -lt "$cores" ] && cores=$memory
    [ "$cores" -ge 1 ] || cores=1
    echo "$cores"
}

# Every published time names the processor.
processor() { echo "$(nproc) cores of $(lscpu | sed -n 's/^Model name: *//p' | head -n 1)"; }

# Another commit to compare with than the last landing (landing.sh).
DEV_BASE=${DEV_BASE:-}

# Clones at different paths share the cache.
# Precompiled headers: the cache is to go by what they hold, not by when they were made.
export CCACHE_BASEDIR=$root CCACHE_NOHASHDIR=1 CCACHE_SLOPPINESS=pch_defines,time_macros
# By default, ccache identifies a compiler by the time of its file, so installing the same one again would empty the cache.
export CCACHE_COMPILERCHECK='%compiler% --version'

# Under sudo, Python would leave root's files among the sources.
export PYTHONDONTWRITEBYTECODE=1
