# shellcheck shell=bash disable=SC2154  # root comes from ./dev, owner from sudo.sh
# The tools that Debian does not have in the required versions. The user provides them, and this file checks them.

# Scripts and CMake call `python3`, which is first in PATH as a link in this directory.
python_link_directory=$root/build/bin

# use_toolchain: names every tool that is missing or too old, and then fails.
use_toolchain() {
    local complete=yes
    restore_caller_path
    link_python
    check_tool GCC 16 g++ -dumpfullversion || complete=
    check_tool CMake 4.4 cmake --version || complete=
    check_tool Python 3.15 python3 --version || complete=
    check_tool Node.js 26 node --version || complete=
    [ -n "$complete" ] || die 'install these tools, or get all of them with micromamba:' \
        "scripts/install-toolchain ~/shoal-tools && export PATH=~/shoal-tools/bin:\$PATH"
}

# check_tool NAME LEAST PROGRAM ARGUMENT..: the command prints a version. If it is below LEAST, this says so and fails.
check_tool() {
    local output problem="there is no working $3 in PATH"
    if output=$("${@:3}" 2>/dev/null) && [[ $output =~ [0-9]+(\.[0-9]+)+|^[0-9]+ ]]; then
        ! printf '%s\n' "$2" "${BASH_REMATCH[0]}" | sort --version-sort --check=quiet || return 0
        problem="$(command -v "$3") is version ${BASH_REMATCH[0]}"
    fi
    say "dev: this needs $1 $2 or later, and $problem." >&2
    return 1
}

# sudo replaces PATH, and would hide tools in the user's home directory. Its own process still has the user's PATH.
restore_caller_path() {
    local path
    [[ -n $owner && $(<"/proc/$PPID/comm") = sudo ]] || return 0
    path=$(sed -zn 's/^PATH=//p' "/proc/$PPID/environ" 2>/dev/null | tr -d '\0') || true
    PATH=${path:+$path:}$PATH
}

# Debian's own `python3` must stay as it is, so a newer one is often installed only under its versioned name.
link_python() {
    local program interpreter link=$python_link_directory/python3
    for program in python3 python3.15; do
        interpreter=$(as_owner "$program" -I -c \
            'import os, sys; assert sys.version_info >= (3, 15); print(os.path.realpath(sys.executable))' 2>/dev/null) || continue
        if [ "$(readlink "$link")" != "$interpreter" ]; then
            return_files_to_owner
            as_owner mkdir -p "$python_link_directory"
            as_owner ln -sfn "$interpreter" "$link"
        fi
        [[ $PATH = "$python_link_directory":* ]] || PATH=$python_link_directory:$PATH
        return
    done
}

# conda_environment DIRECTORY PACKAGE..: installs packages of conda-forge there, unless it has exactly these.
conda_environment() {
    local output
    [ "$(cat "$1/packages" 2>/dev/null)" != "${*:2}" ] || return 0
    command -v micromamba >/dev/null || die "${*:2} come from conda-forge: install micromamba first"
    rm -rf "$1"
    output=$(micromamba create -y -p "$1" --override-channels -c conda-forge "${@:2}" 2>&1) ||
        die "micromamba could not install ${*:2}:"$'\n'"$output"
    echo "${*:2}" >"$1/packages"
}
