"""The hosts' Debian: the installed system that all of them start from, and a caching mirror for what a guide adds."""
import fcntl
import hashlib
import http.server
import os
import re
import shutil
import subprocess
import tempfile
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from pathlib import Path

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "clusterportal-guides"
MIRROR = "deb.debian.org"
SUITES = {"12": "bookworm", "13": "trixie"}
PACKAGES = "systemd systemd-sysv udev dbus kmod ifupdown iproute2 nftables procps iputils-ping netbase curl ca-certificates openssh-server"
ISOLATED = "unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc".split()
# Root may log in from host to host, and apt's question is answered. The rest of the system has Debian's defaults.
SETUP = r"""
ssh-keygen -q -t ed25519 -N "" -C lab -f /root/.ssh/id_ed25519
cp /root/.ssh/id_ed25519.pub /root/.ssh/authorized_keys
echo "* $(cat /etc/ssh/ssh_host_ed25519_key.pub)" >/root/.ssh/known_hosts
echo "APT::Get::Assume-Yes true;" >/etc/apt/apt.conf.d/lab
systemctl mask --quiet getty.target apt-daily.timer apt-daily-upgrade.timer fstrim.timer e2scrub_all.timer e2scrub_reap.service
rm -f /var/lib/dbus/machine-id
: >/etc/resolv.conf
apt-cache gencaches >/dev/null
"""


def download(path):
    for attempts_left in (2, 1, 0):
        try:
            with urllib.request.urlopen(f"http://{MIRROR}{path}", timeout=60) as answer:
                return answer.read()
        except OSError:
            if not attempts_left:
                raise


def system(suite: str = "bookworm", packages: str = PACKAGES, setup: str = SETUP) -> Path:
    """The folder of the installed system. A point release gives a new one, because the mirror drops the old packages."""
    release = download(f"/debian/dists/{suite}/InRelease")
    name = "system-" + hashlib.sha256((packages + setup).encode() + release).hexdigest()[:12]
    return cached(name, lambda folder: bootstrap(folder, suite, packages, setup))


def cached(name: str, install: Callable[[Path], None]) -> Path:
    folder = CACHE / name
    if folder.exists():
        return folder
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            new = CACHE / "new"
            shutil.rmtree(new, ignore_errors=True)
            install(new)
            new.rename(folder)
    return folder


def bootstrap(folder: Path, suite: str, packages: str, setup: str) -> None:
    subprocess.run([*ISOLATED, *"mmdebstrap --quiet --mode=root --variant=minbase --skip=cleanup/apt/lists".split(),
                    f"--include={packages}", '--aptopt=Acquire::Retries "3"', "--dpkgopt=force-unsafe-io",
                    "--dpkgopt=path-exclude=/usr/share/locale/*", suite, folder, f"http://{MIRROR}/debian"],
                   stdin=subprocess.DEVNULL, check=True)
    subprocess.run(["chroot", folder, "sh", "-ec", setup], check=True)


def write_network(etc: Path, addresses: list[str], gateway: str) -> None:
    links = [f"auto eth{n}\niface eth{n} inet static\n  address {address}/24\n" for n, address in enumerate(addresses)]
    links[0] += f"  gateway {gateway}\n"
    (etc / "network").mkdir()
    (etc / "network/interfaces").write_text("source /etc/network/interfaces.d/*\nauto lo\niface lo inet loopback\n" + "".join(links))


class Mirror(http.server.BaseHTTPRequestHandler):
    """The lab's only way out."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        if not re.fullmatch(r"/debian/(pool|dists)(/\w[\w.+~-]*)+", urllib.parse.unquote(self.path)):
            return self.send_error(404)
        try:
            body = self.package() if self.path.endswith(".deb") else download(self.path)
        except urllib.error.HTTPError as error:
            return self.send_error(error.code)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def package(self):
        file = CACHE / "pool" / Path(self.path).name
        if not file.exists():
            body = download(self.path)
            file.parent.mkdir(exist_ok=True)
            with tempfile.NamedTemporaryFile(dir=file.parent, delete=False) as new:
                new.write(body)
            os.rename(new.name, file)
        return file.read_bytes()
