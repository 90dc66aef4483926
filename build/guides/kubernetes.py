"""Kubernetes' API server, kubectl and etcd from conda-forge, for a guide whose steps name their place."""
import shutil
from pathlib import Path

import debian
from page import Failure
from processes import run

PLACE = "/opt/lab/kubernetes"
VERSION = "1.34"
PROGRAMS = ["kube-apiserver", "kubectl", "etcd"]


def install(folder: Path) -> None:
    if not shutil.which("micromamba"):
        raise Failure("This guide needs micromamba, which installs Kubernetes from conda-forge.")
    prefix = folder / "prefix"
    packages = [f"kubernetes-server={VERSION}", f"kubernetes-client={VERSION}", "etcd"]
    run("micromamba", "create", "-y", "-q", "-p", prefix, "-c", "conda-forge", *packages, timeout=900)
    for program in PROGRAMS:
        shutil.copy(prefix / "bin" / program, folder)
    shutil.rmtree(prefix)


def offer(share: Path) -> None:
    shutil.copytree(debian.cached(f"kubernetes-{VERSION}", install), share / Path(PLACE).name)
