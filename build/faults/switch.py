"""Drops frames in the lab's switches. The hosts keep their carriers."""
import contextlib
from collections.abc import Iterator

from host import Host
from lab import Lab
from processes import run


def ports(*hosts: Host) -> list[str]:
    return [port for host in hosts for port, _, _ in host.links()]


def chain(hook: str, direction: str, names: list[str]) -> str:
    rules = "".join(f'{direction} "{name}" drop; ' for name in names)
    return f"chain {hook} {{ type filter hook {hook} priority 0; {rules}}};"


@contextlib.contextmanager
def dropping(lab: Lab, sent_by: list[str], sent_to: list[str]) -> Iterator[None]:
    chains = chain("prerouting", "iifname", sent_by) + chain("postrouting", "oifname", sent_to)
    run(*lab.in_router("nft", f"table bridge fault {{ {chains} }}"))
    try:
        yield
    finally:
        run(*lab.in_router("nft", "delete table bridge fault"))
