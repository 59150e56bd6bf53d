#!/bin/sh
# Runs a compiler command that begins with ccache. The old version of a precompiled header is removed before the new
# one is made: ccache would hash it as an input, and a fresh clone would then find nothing of this build in the cache.
for argument; do
    case $argument in
        *.gch)
            rm -f "$argument"
            # The header includes files of this project (units.cmake).
            [ -z "${SHOAL_OWN_HEADERS:-}" ] || export CCACHE_DEPEND=1 CCACHE_NAMESPACE=depend
            ;;
    esac
done
exec "$@"
