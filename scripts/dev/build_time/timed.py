"""A compiler launcher: `timed.py LOG COMMAND..` runs the command, and appends its output file, its CPU seconds and its
peak memory in KiB to LOG."""
import resource
import subprocess
import sys


def main(log: str, command: list[str]) -> int:
    status = subprocess.run(command, check=False).returncode
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    with open(log, "a", encoding="utf-8") as file:
        file.write(f"{command[command.index('-o') + 1]} {usage.ru_utime + usage.ru_stime:.2f} {usage.ru_maxrss}\n")
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2:]))
