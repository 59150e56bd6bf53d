"""Makes an image of Hadoop from Maven's artifacts, with the paths, commands and variables of Apache's image.

Its archive is kept in ~/.cache/shoal/java until a file of its definition changes.
"""
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import archive
import java_images

NAME = "hadoop:test"
SOURCES = Path(__file__).resolve().with_name("image")
HOME = "/opt/hadoop"
CONFIG = {"Entrypoint": ["/opt/starter.sh"], "WorkingDir": HOME,
          "Env": [f"PATH={HOME}/bin:/bin", "JAVA_HOME=/opt/java", f"HADOOP_CONF_DIR={HOME}/etc/hadoop",
                  *(f"HADOOP_{part}HOME={HOME}" for part in ("", "COMMON_", "HDFS_", "YARN_"))]}


def place() -> Path:
    return java_images.CACHE / f"hadoop-{java_images.key(Path(__file__), *sorted(SOURCES.iterdir()))}.tar"


def add_file(source: str | Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def add_shell(root: Path) -> None:
    """YARN starts its tasks with bash, and calls common commands."""
    programs = ("/bin/bash", "/bin/find", "/bin/kill")
    loaded = subprocess.check_output(["ldd", *programs], text=True)
    for file in {*programs, *re.findall(r"\s(/(?:usr/)?lib\S+) \(", loaded)}:
        add_file(file, root / file[1:])
    applets = subprocess.check_output(["/bin/busybox", "--list"], text=True).split()
    for applet in set(applets) - {"busybox", "find", "kill"}:
        (root / "bin" / applet).symlink_to("busybox")
    (root / "etc").mkdir()
    (root / "etc/group").write_text("root:x:0:\n")


def add_hadoop(root: Path) -> None:
    home = root / HOME[1:]
    libraries = home / "share/hadoop/common/lib"
    subprocess.run(["mvn", "--batch-mode", "--quiet", "--file", SOURCES / "pom.xml", "validate",
                    "dependency:copy-dependencies", "-DincludeScope=runtime", f"-DoutputDirectory={libraries}",
                    f"-DmarkersDirectory={root.parent}/markers"],
                   check=True, env={"MAVEN_OPTS": java_images.QUICK_START, **os.environ})
    (examples,) = libraries.glob("hadoop-mapreduce-examples-*.jar")
    add_file(examples, home / "share/hadoop/mapreduce" / examples.name)
    add_file(SOURCES / "starter.sh", root / "opt/starter.sh")
    add_file(SOURCES / "log4j.properties", home / "etc/hadoop/log4j.properties")
    # HDFS does not start without the directories of its web pages, which Maven's artifacts lack.
    for page in ("hdfs", "datanode", "static"):
        (home / "etc/hadoop/webapps" / page).mkdir(parents=True)
    for command in ("hdfs", "yarn"):
        add_file(SOURCES / "hadoop.sh", home / "bin" / command)
    # Tasks do not inherit JDK_JAVA_OPTIONS.
    java = root / "opt/java/bin/java"
    java.parent.mkdir(parents=True)
    java.write_text(f'#!/bin/sh\nexec /jre/bin/java {java_images.QUICK_START} {java_images.OPENS} "$@"\n')
    java.chmod(0o755)


def make() -> None:
    if place().exists():
        return
    print("hadoop: building the image", flush=True)
    java_images.CACHE.mkdir(parents=True, exist_ok=True)
    for outdated in java_images.CACHE.glob("hadoop-*.tar"):
        outdated.unlink()
    with tempfile.TemporaryDirectory(dir=java_images.CACHE) as work:
        root = Path(work, "root")
        add_shell(root)
        add_hadoop(root)
        image = archive.Archive(f"{work}/image.tar")
        layer = archive.make_layer(str(root), None, f"{work}/layer")
        image.add_image(NAME, CONFIG, [java_images.runtime_layer(), layer])
        image.close()
        os.rename(f"{work}/image.tar", place())


if __name__ == "__main__":
    make()
