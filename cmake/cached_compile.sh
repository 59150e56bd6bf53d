#!/bin/sh
# Runs a compiler command that begins with ccache. The old version of a precompiled header is removed before the new
# one is made: ccache would hash it as an input, and a fresh clone would then find nothing of this build in the cache.
for argument; do
    case $argument in *.gch) rm -f "$argument" ;; esac
done
exec "$@"
