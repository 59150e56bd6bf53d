#!/usr/bin/env python3
"""Runs a command as root such that it can start arm64 programs, as the making of an arm64 Debian needs.

    scripts/machine/emulate.py STATIC_QEMU COMMAND...

The emulator is registered in a new user namespace, so no other process of the machine is affected. Linux supports
this since 6.7.
"""
import os
import subprocess
import sys

FORMATS = "/proc/sys/fs/binfmt_misc"
# The start of a 64-bit little-endian ELF file, and at offset 18 the machine: 183 is arm64.
MAGIC = r"\x7fELF\x02\x01" + r"\x00" * 12 + r"\xb7\x00"
MASK = r"\xff" * 6 + r"\x00" * 12 + r"\xff\xff"
# The shell reports that the namespace exists, and waits until its IDs are mapped. The flag F keeps the emulator open,
# so that it also works in a chroot.
HANDSHAKE = 'echo >&"$1"; read -r <&"$2"; shift 2; exec "$@"'
REGISTER = f"""mount -t binfmt_misc none {FORMATS} || {{ echo 'emulating arm64 needs Linux 6.7 or later' >&2; exit 1; }}
printf %s ":arm64:M::{MAGIC}:{MASK}:$1:F" >{FORMATS}/register && shift && exec "$@"
"""


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    created, mapped = os.pipe(), os.pipe()
    with subprocess.Popen(["unshare", "--user", "--mount", "bash", "-c", HANDSHAKE, "emulate", str(created[1]),
                           str(mapped[0]), "bash", "-c", REGISTER, "emulate", *sys.argv[1:]],
                          pass_fds=(created[1], mapped[0])) as child:
        os.close(created[1])
        try:
            if os.read(created[0], 1):
                for name in ("uid_map", "gid_map"):
                    with open(f"/proc/{child.pid}/{name}", "w", encoding="ascii") as file:
                        file.write("0 0 65536\n")
        finally:
            os.close(mapped[1])
    sys.exit(child.returncode)


if __name__ == "__main__":
    main()
