"""Which kind of host the words of a lab's list ask for."""
from guest import Guest
from host import Host
from numbered import NumberedHost
from qemu import QemuGuest


def kind_of_host(words: list[str]) -> type[Host]:
    for kind in (Guest, QemuGuest, NumberedHost):
        if any(word.startswith(kind.WORD) for word in words):
            return kind
    return Host
