#!/usr/bin/env bash
# Debian roots that images are made of. Needs root and, alone of all that is here, the network.
#
#   debian.sh new FOLDER                 a minimal Debian 12, from the archive that this machine uses
#   debian.sh install FOLDER PACKAGE...  more packages, without what they recommend
#   debian.sh run FOLDER SCRIPT          a script of this machine's, inside
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=scripts/dev/common.sh
for part in common sudo debian; do . "$root/scripts/dev/$part.sh"; done

# inside FOLDER COMMAND...: with mounts and processes that end with it, so that no package leaves any.
inside() {
    # shellcheck disable=SC2016  # the inner shell expands it
    unshare --mount --pid --fork --kill-child bash -c 'mount -t proc proc "$1/proc" && exec chroot "$@"' \
        inside "$1" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
        ${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} "${@:2}"
}

case ${1:-} in
    new) new_debian_root 12 "$2" ;;
    install) inside "$2" apt-get install -y --no-install-recommends "${@:3}" ;;
    run) inside "$2" bash -eu <"$3" ;;
    *) usage 'debian.sh takes new, install or run' ;;
esac
