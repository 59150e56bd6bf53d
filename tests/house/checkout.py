"""A git repository with a copy of `./dev` and nothing else, for tests of `./dev` itself."""
import os
import shutil
import subprocess
import tempfile
import unittest

ROOT = os.environ["SHOAL_SOURCE_DIR"]
ITSELF = ("dev", "scripts/dev", "scripts/install-toolchain",
          ".clang-tidy", "setup.cfg", "ruff.toml",
          "CMakePresets.json", "tests/process/npm", ".gitignore",
          ".gitattributes", "cmake/version.cmake", "ui/package.json", "ui/package-lock.json", "ui/tsconfig.json",
          "ui/biome.json")
KEPT = os.path.join(os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache"), "shoal")


class Checkout(unittest.TestCase):
    def setUp(self):
        self.root = tempfile.mkdtemp(prefix="shoal-dev-")
        self.addCleanup(shutil.rmtree, self.root)
        self.tree = os.path.join(self.root, "tree")
        for part in ITSELF:
            copy = shutil.copytree if os.path.isdir(os.path.join(ROOT, part)) else shutil.copy
            os.makedirs(os.path.dirname(os.path.join(self.tree, part)), exist_ok=True)
            copy(os.path.join(ROOT, part), os.path.join(self.tree, part))
        os.makedirs(os.path.join(self.tree, ".ci"))
        self.write("ui/src/good.ts", "export const good = 1;\n")
        # Unpacked once for all clones; nothing here needs them, so any will do for "they are there".
        protos = os.path.join(self.tree, "build/protos/usr/share/gocode/src/github.com/containerd")
        for path in ("containerd/api/services/tasks/v1/tasks.proto", "cgroups/stats/v1/metrics.proto"):
            self.write(os.path.join(protos, path), "")
        # `./dev` would fetch these tools of other tests anew for each case.
        os.makedirs(os.path.join(self.root, "cache/shoal"))
        for name in os.listdir(KEPT):
            if name != "tidy":
                os.symlink(os.path.join(KEPT, name), os.path.join(self.root, "cache/shoal", name))
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("DEV_", "SUDO_"))}
        self.environment.update(XDG_CACHE_HOME=os.path.join(self.root, "cache"), GIT_CONFIG_GLOBAL=os.devnull,
                                GIT_CONFIG_SYSTEM=os.devnull)
        self.git("init", "-q", "-b", "main")

    def write(self, path, text):
        path = os.path.join(self.tree, path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)

    def replace(self, shell):
        """Replaces functions and variables of `./dev`."""
        with open(os.path.join(self.tree, "scripts/dev/play.sh"), "a", encoding="utf-8") as last_script:
            last_script.write(shell + "\n")

    def skip_tool_checks(self):
        """Saves half the time of each call. test_toolchain.py tests these checks."""
        self.replace("use_toolchain() { :; }")

    def programs(self, **scripts):
        """Writes shell scripts that stand in for programs, and returns a PATH that has them first."""
        for name, text in scripts.items():
            if name == "cmake":
                text = f'[ "$1" != --version ] || exec echo "cmake version ${{CMAKE_VERSION:-4.4.0}}"\n{text}'
            self.write(f"bin/{name}", f"#!/bin/sh\n{text}\n")
            os.chmod(os.path.join(self.tree, "bin", name), 0o755)
        return f"{self.tree}/bin:{os.environ['PATH']}"

    def command(self, *words, code=0, **more):
        """Returns what it printed. `more`: variables of its environment."""
        ran = subprocess.run(words, cwd=self.tree, env={**self.environment, **more}, text=True,
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
        self.assertEqual(ran.returncode, code, ran.stdout)
        return ran.stdout.strip()

    def git(self, *words, **more):
        return self.command("git", "-c", "user.name=a", "-c", "user.email=a@b.invalid", *words, **more)

    def dev(self, *words, **more):
        return self.command("./dev", *words, **more)

    def commit(self, **more):
        self.git("add", "-A")
        self.git("commit", "-q", "--allow-empty", "-m", "a change", **more)

    def land(self):
        """Commits everything, and begins the next change."""
        self.commit()
        self.dev("landed")
        self.commit()
