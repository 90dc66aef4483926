"""Drops frames in the lab's switches. The hosts keep their carriers."""
import contextlib
from collections.abc import Iterator

from host import Host
from lab import Lab
from processes import run


def ports(*hosts: Host) -> list[str]:
    return [port for host in hosts for port, _, _ in host.links()]


def chain(hook: str, direction: str, names: list[str], only: str) -> str:
    rules = "".join(f'{direction} "{name}" {only} drop; ' for name in names)
    return f"chain {hook} {{ type filter hook {hook} priority 0; {rules}}};"


@contextlib.contextmanager
def dropping(lab: Lab, sent_by: list[str], sent_to: list[str], only: str = "") -> Iterator[None]:
    """An expression of nftables can select some of the frames."""
    chains = chain("prerouting", "iifname", sent_by, only) + chain("postrouting", "oifname", sent_to, only)
    run(*lab.in_router("nft", f"table bridge fault {{ {chains} }}"))
    try:
        yield
    finally:
        run(*lab.in_router("nft", "delete table bridge fault"))
