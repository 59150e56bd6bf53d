"""run_cases.py [--prepare] [CASE[.TEST]..]: runs the Java examples and Nacos' Python SDK against the program $SHOAL.

--prepare only builds and downloads what the cases need, which requires no root. The cases mostly wait for the
frameworks, so up to four run at a time, with a core and a cluster each. Their logs stay in build/java.
"""
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import java_images

ROOT = Path(__file__).resolve().parents[2]
CASES = (*java_images.COMBINATIONS, "python")
SDK_VERSION = "3.2.0"
SDK = java_images.CACHE / f"nacos-sdk-{SDK_VERSION}"


def prepare(case):
    if case != "python":
        java_images.make(case)
    elif not (SDK / "installed").exists():
        subprocess.run([sys.executable, "-m", "venv", SDK], check=True)
        subprocess.run([SDK / "bin/pip", "install", "--quiet", f"nacos-sdk-python=={SDK_VERSION}"], check=True)
        (SDK / "installed").touch()


def passes(case, tests):
    logs = ROOT / "build/java" / case
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir(parents=True)
    paths = [str(ROOT / path)
             for path in ("tests/containerd", "tests/process", "tests/images", "scripts/lab", "scripts/demo")]
    environment = {**os.environ, "PYTHONPATH": ":".join(paths), "PYTHONDONTWRITEBYTECODE": "1",
                   "SHOAL_TEST_LOGS": str(logs), "SHOAL_TEST_SDK_PYTHON": str(SDK / "bin/python")}
    names = [case.title().replace("_", "") + test for test in tests]
    with open(logs / "result", "wb") as result:
        code = subprocess.call([sys.executable, ROOT / "scripts/lab/world.py", sys.executable,
                                ROOT / "tests/java/cases.py", *names], env=environment, stderr=result)
    print(f"{(logs / 'result').read_text()}{case}: FAILED; see {logs}" if code else f"{case}: passed", flush=True)
    return code == 0


def main():
    chosen = {}
    for word in [word for word in sys.argv[1:] if word != "--prepare"] or CASES:
        case, dot, test = word.partition(".")
        if case not in CASES:
            sys.exit(f"there is no case '{case}'; there are: {' '.join(CASES)}")
        chosen.setdefault(case, []).append(dot + test)
    for case in chosen:
        prepare(case)
    if "--prepare" not in sys.argv:
        with ThreadPoolExecutor(min(4, len(os.sched_getaffinity(0)))) as pool:
            sys.exit(not all(list(pool.map(passes, chosen, chosen.values()))))


if __name__ == "__main__":
    main()
