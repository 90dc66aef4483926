"""A system that behaves like Rocky Linux 9, made from the hosts' Debian. docs/dev/guides.md lists what is alike, and what is not."""
import hashlib
from pathlib import Path

import debian
from processes import run

FILES = Path(__file__).resolve().parent / "rocky-files"


def system(base: Path) -> Path:
    """The folder of the installed system. It has the SSH keys of its base, so that hosts of both kinds can share a lab."""
    def install(folder: Path) -> None:
        run("cp", "-a", "--reflink=auto", base, folder)
        run("cp", "-r", FILES, folder / "usr/lib/lab")
        run(*debian.ISOLATED, FILES / "convert", "enter", folder)

    recipe = b"".join(file.read_bytes() for file in sorted(FILES.iterdir()))
    return debian.cached(f"{base.name}-rocky-{hashlib.sha256(recipe).hexdigest()[:12]}", install)


def write_network(etc: Path, addresses: list[str], gateway: str) -> None:
    """One connection of NetworkManager for each card, named after the card as the installer does."""
    folder = etc / "NetworkManager/system-connections"
    folder.mkdir(parents=True)
    for n, address in enumerate(addresses):
        text = f"[connection]\nid=eth{n}\ntype=ethernet\ninterface-name=eth{n}\n[ipv4]\nmethod=manual\naddress1={address}/24\n"
        if n == 0:
            text += f"gateway={gateway}\n"
        file = folder / f"eth{n}.nmconnection"
        file.touch(mode=0o600)  # NetworkManager ignores a file that others can read.
        file.write_text(text)
