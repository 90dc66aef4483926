"""What a fault consists of, and those that any standby can have."""
from dataclasses import dataclass


@dataclass(frozen=True)
class Fault:
    name: str
    cause: str
    repair: str
    announcement: str = ""  # a pattern that a warning must match
    limit: str = ""  # or else the words of docs/limits.md that excuse the silence
    is_harmless: bool = False  # the failover must work
    preparation: str = ""  # runs on every node first, and is not undone
    request: str = ""  # in place of the site's
    needs_reboot: bool = False
    spares_a_standby: bool = False  # otherwise all standbys have it, so that the failover cannot avoid it


DROP_IN = "/etc/systemd/system/clusterportal-agent.service.d/capability.conf"
RESTART = "systemctl daemon-reload; systemctl restart clusterportal-agent"
FILL_DISK = "fallocate -l $(($(df -B1 --output=avail / | tail -n 1) - 1000000)) /filler; ! cat /dev/zero >>/filler"
ADD_ROUTE = "ip route replace default via 192.0.2.1"


def without_capability(name: str) -> Fault:
    cause = f"printf '[Service]\\nCapabilityBoundingSet=~{name}\\n' | install -D -m 644 /dev/stdin {DROP_IN}; {RESTART}"
    return Fault(f"capability {name}", cause, f"rm {DROP_IN}; {RESTART}", f"lacks the capability {name}")


def rename_card(old: str, new: str) -> str:
    return f"ip link set {old} down; ip link set {old} name {new} up; {ADD_ROUTE}"


CAPABILITIES = [without_capability("CAP_NET_ADMIN"), without_capability("CAP_NET_RAW")]
LOST_ROUTE = Fault("interface without its route", "ip route del default", ADD_ROUTE, r"\[routes-differ\]")
RENAMED_CARD = Fault("interface renamed", rename_card("eth0", "ens3"), rename_card("ens3", "eth0"), is_harmless=True)
FULL_DISK = Fault("disk full", FILL_DISK, "rm /filler", r"\[disk-low\]", is_harmless=True)
