"""Builds the Java examples with Maven, and makes an image of each combination of versions without a registry.

The image `shop:COMBINATION` has each service's class path in /app/SERVICE. Its archive is kept in ~/.cache/shoal/java
until the example or this file changes.
"""
import hashlib
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import archive
import real_images

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"
CACHE = Path(real_images.folder()).with_name("java")
SERVICES = ("gateway", "orders", "billing")
BOOT3 = "-Dboot.version=3.5.16 -Dcloud.version=2025.0.0"
# Spring Boot 2 cannot read the class files of Java 25.
BOOT2 = "-Dboot.version=2.7.18 -Dmaven.compiler.release=17"
# The example of each combination, and its arguments for Maven. Those that name versions try older clients.
COMBINATIONS = {
    "eureka": ("spring-cloud", "-Peureka"),
    "consul": ("spring-cloud", "-Pconsul"),
    "alibaba": ("spring-cloud", "-Palibaba"),
    "dubbo3": ("dubbo", ""),
    "eureka_boot3": ("spring-cloud", f"-Peureka {BOOT3}"),
    "consul_boot3": ("spring-cloud", f"-Pconsul {BOOT3}"),
    "alibaba_boot3": ("spring-cloud", f"-Palibaba {BOOT3} -Dalibaba.version=2025.0.0.0"),
    "dubbo3_nacos2": ("dubbo", "-Dboot.version=3.5.16 -Dnacos.version=2.5.1"),
    "dubbo2": ("dubbo", f"{BOOT2} -Ddubbo.version=2.7.23 -Dnacos.version=1.4.2"),
}
# Starting JVMs takes most of the tests' CPU time. Bytecode verification must stay on, as it is for users: it loads
# classes, so a library can fail with it and work without it.
QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData"
# Dubbo 2.7 needs these from Java 17 on.
OPENS = " ".join(f"--add-opens=java.base/java.{name}=ALL-UNNAMED" for name in ("lang", "math", "util"))
MODULES = "java.se,jdk.unsupported,jdk.management,jdk.naming.dns,jdk.net,jdk.charsets,jdk.security.auth"


def runtime_layer():
    """A JRE, the libraries that it loads, and busybox. All images share this layer."""
    path = CACHE / f"jre-{key()}.tar.gz"
    digest = path.with_suffix(".digest")
    if not digest.exists():
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            subprocess.run(["jlink", "--add-modules", MODULES, "--output", root / "jre"], check=True)
            subprocess.run([root / "jre/bin/java", "-Xshare:dump"], check=True, stdout=subprocess.DEVNULL)
            loaded = subprocess.check_output(["ldd", "jre/bin/java", "jre/lib/server/libjvm.so"], cwd=root, text=True)
            for file in {"/bin/busybox", *re.findall(r"\s(/(?:usr/)?lib\S+) \(", loaded)}:
                (root / file[1:]).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, root / file[1:])
            for applet in ("sh", "wget"):
                (root / "bin" / applet).symlink_to("busybox")
            for name in ("etc", "root", "tmp"):
                (root / name).mkdir()
            (root / "etc/passwd").write_text("root:x:0:0::/root:/bin/sh\n")
            digest.write_text(archive.make_layer(folder, None, str(path)).plain)
    return archive.Layer(str(path), digest.read_text())


def application_layer(name, work):
    example, arguments = COMBINATIONS[name]
    source = shutil.copytree(EXAMPLES / example, work / "source", ignore=shutil.ignore_patterns("target"))
    subprocess.run(["mvn", "--batch-mode", "--quiet", "package", *arguments.split()], cwd=source, check=True,
                   env={"MAVEN_OPTS": QUICK_START, **os.environ})
    jars = {}
    for service in SERVICES:
        folder = work / "root/app" / service
        folder.mkdir(parents=True)
        module = source / service if (source / service).exists() else source
        for jar in (module / "target/app").iterdir():
            os.link(jars.setdefault(jar.name, jar), folder / jar.name)
    return archive.make_layer(str(work / "root"), None, str(work / "layer"))


def key(*files):
    return hashlib.sha256(b"\0".join(file.read_bytes() for file in (Path(__file__), *files))).hexdigest()[:12]


def place(name):
    """Where the archive of today's sources is, or will be."""
    example = EXAMPLES / COMBINATIONS[name][0]
    sources = [file for file in sorted(example.rglob("*")) if file.suffix in (".java", ".xml", ".yml", ".properties")
               and "target" not in file.relative_to(example).parts]
    return CACHE / f"{name}-{key(*sources)}.tar"


def make(name):
    if place(name).exists():
        return
    print(f"{name}: building the image", flush=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    for outdated in CACHE.glob(f"{name}-*.tar"):
        outdated.unlink()
    options = f"-Xmx256m {QUICK_START} {OPENS if name == 'dubbo2' else ''}"
    config = {"Env": ["PATH=/jre/bin:/bin", f"JDK_JAVA_OPTIONS={options}"],
              "Cmd": ["java", "-cp", "*", "example.Application"]}
    with tempfile.TemporaryDirectory(dir=CACHE) as work:
        image = archive.Archive(f"{work}/image.tar")
        image.add_image(f"shop:{name}", config, [runtime_layer(), application_layer(name, Path(work))])
        image.close()
        os.rename(f"{work}/image.tar", place(name))
