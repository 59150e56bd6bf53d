"""A virtual machine under KVM, told and asked over ssh; its ports are ports of this network's loopback."""
import base64
import os
import subprocess
import time
from collections.abc import Callable, Iterable
from typing import TypeVar

from disk import Disk

MEMORY_MIB = 1536
SSH = 2222


def hardware_helps() -> bool:
    """A /dev/kvm without a processor behind it, as some clouds have it, starts no ordinary kernel."""
    with open("/proc/cpuinfo", encoding="ascii", errors="replace") as file:
        flags = set(next((line for line in file if line.startswith("flags")), "").split())
    return bool(flags & {"vmx", "svm"}) and os.access("/dev/kvm", os.R_OK | os.W_OK)


# vm.py sets this. The arm64 machine is always emulated.
ARM64 = os.environ.get("SHOAL_VM_ARCH") == "arm64"
# Emulated instead of run by the processor, everything takes about ten times as long, and more where others
# compile beside it. Its systemd needs that patience too, or gives up on its own journal before it has started.
PATIENCE = 1 if hardware_helps() and not ARM64 else 10
BOOT = f"root=/dev/vda rw console={'ttyAMA0' if ARM64 else 'ttyS0'} panic=-1 quiet"
if PATIENCE != 1:
    BOOT += " systemd.default_timeout_start_sec=900 systemd.service_watchdogs=0"
if PATIENCE != 1 and not ARM64:
    # Its two processors take the time from different ones of this machine, and it jumped by hours.
    BOOT += " notsc clocksource=hpet"


T = TypeVar("T")


class Failed(Exception):
    pass


class Guest:
    def __init__(self, disk: Disk, folder: str, ports: Iterable[int]) -> None:
        """`ports`: of the guest, each reached here under the same number."""
        self.key = disk.key
        self.folder = folder
        self.console = os.path.join(folder, "console")
        own = os.path.join(folder, "disk.qcow2")
        disk.overlay(own)
        kernel, initrd = disk.kernel()
        forwards = ",".join(f"hostfwd=tcp:127.0.0.1:{here}-:{there}"
                            for here, there in [(SSH, 22), *((port, port) for port in ports)])
        accelerated = (["-accel", "kvm", "-cpu", "host"] if PATIENCE == 1 else
                       ["-accel", "tcg,thread=multi", "-cpu", "cortex-a53" if ARM64 else "Nehalem"])
        qemu = ["qemu-system-aarch64", "-machine", "virt"] if ARM64 else ["qemu-system-x86_64"]
        self.process = subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", *qemu, *accelerated, "-smp", "2", "-m", str(MEMORY_MIB),
             "-nodefaults", "-no-user-config", "-display", "none", "-serial", f"file:{self.console}",
             "-kernel", kernel, "-initrd", initrd, "-append", BOOT,
             "-drive", f"file={own},if=virtio,format=qcow2,cache=unsafe",
             "-netdev", f"user,id=outside,restrict=on,{forwards}", "-device", "virtio-net-pci,netdev=outside,romfile=",
             "-device", "virtio-rng-pci"],
            stdin=subprocess.DEVNULL)
        self.boot_id: str | None = None

    def _ssh(self, *words: str) -> list[str]:
        return ["ssh", "-F", "/dev/null", "-i", self.key, "-p", str(SSH), "-o", "BatchMode=yes",
                "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null", "-o", "LogLevel=ERROR",
                "-o", f"ConnectTimeout={5 * PATIENCE}", "-o", "ServerAliveInterval=15", "-o", "ServerAliveCountMax=20",
                "-o", "ControlMaster=auto", "-o", f"ControlPath={self.folder}/ssh", "-o", "ControlPersist=yes",
                "root@127.0.0.1", *words]

    def disconnect(self) -> None:
        """Closes the connection that all commands share, because an emulated login takes seconds."""
        subprocess.run(self._ssh("-O", "exit"), capture_output=True, check=False)

    def run(self, command: str, check: bool = True, stdin: bytes | None = None, timeout: float = 120) -> str:
        """What it printed. `command` is for the guest's shell."""
        ran = subprocess.run(self._ssh(command), input=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                             timeout=timeout * PATIENCE, check=False)
        if check and ran.returncode != 0:
            said = (ran.stdout + ran.stderr).decode(errors="replace")
            raise Failed(f"{command}\nended with {ran.returncode}: {said}")
        return ran.stdout.decode(errors="replace").strip()

    def put(self, source: str, path: str) -> None:
        with open(source, "rb") as file:
            self.run(f"cat > {path}", stdin=file.read())

    def get(self, path: str, target: str) -> None:
        with open(target, "wb") as file:
            file.write(base64.b64decode(self.run(f"base64 {path}")))

    def _answering_boot(self) -> str | None:
        try:
            return self.run("cat /proc/sys/kernel/random/boot_id", timeout=20)
        except (Failed, subprocess.TimeoutExpired):
            return None

    def booted(self) -> None:
        """Waits until it has started anew since the last call, and all its units have."""
        def anew() -> bool:
            if self.process.poll() is not None:
                raise Failed(f"qemu ended with {self.process.returncode}")
            now = self._answering_boot()
            if now is None or now == self.boot_id:
                return False
            self.boot_id = now
            return True

        wait("the machine answers", anew, seconds=120)
        state = self.run("systemctl is-system-running --wait", check=False, timeout=120)
        if state != "running":
            raise Failed(f"the system is {state}: {self.run('systemctl --failed', check=False)}")

    def logs(self) -> str:
        """The ends of the daemons' journal and of the console."""
        try:
            journal = self.run("journalctl -b -n 60 --no-pager -u shoal -u second -u containerd", check=False)
        except subprocess.TimeoutExpired:
            journal = "the machine does not answer"
        with open(self.console, encoding="utf-8", errors="replace") as file:
            return f"{journal}\n{file.read()[-3000:]}"

    def end(self) -> None:
        self.process.kill()
        self.process.wait()


def wait(what: str, condition: Callable[[], T], seconds: float = 60) -> T:
    """Polls, because the guest has no event to wait for; what it answered at last is in the failure."""
    end = time.monotonic() + seconds * PATIENCE
    answer = None
    while time.monotonic() < end:
        answer = condition()
        if answer:
            return answer
        time.sleep(0.2)
    raise Failed(f"never came true: {what} (at last: {answer})")
