"""Faults of cables, switches and firewalls."""
from collections.abc import Callable

from fault import DROPS_PACKETS, ENDS_SERVICE, HARMLESS, Fault, Scene
from setups import HAPROXY, VIP
from switch import dropping, ports

SILENT = "neither the router nor another node answers"


def pull_cable(card: str) -> Callable[[Scene], None]:
    def play(scene: Scene) -> None:
        scene.host.cable(plugged=False, card=card)
        scene.last_while_running()
        if scene.is_same_boot():
            scene.host.cable(plugged=True, card=card)

    return play


def silence_port(loses_sent: bool, loses_received: bool) -> Callable[[Scene], None]:
    def play(scene: Scene) -> None:
        lan = ports(scene.host)[:1]
        with dropping(scene.lab, sent_by=lan if loses_sent else [], sent_to=lan if loses_received else []):
            scene.last()

    return play


def pause_network(scene: Scene) -> None:
    everyone = ports(*map(scene.lab.host, scene.cluster.setup.nodes))
    with dropping(scene.lab, everyone, everyone):
        scene.last()


def close_port_of_guest(scene: Scene) -> None:
    """User-mode Linux cannot filter with nftables."""
    rule = f"INPUT -i eth0 -p tcp --dport {scene.service.port} -j DROP"
    scene.run(f"iptables -I {rule}")
    scene.last()
    scene.repair(f"iptables -D {rule}")


def close_port(scene: Scene) -> None:
    if scene.is_guest:
        close_port_of_guest(scene)
        return
    rule = f'iifname "eth0" tcp dport {scene.service.port} drop'
    scene.run(f"nft 'table ip fault {{ chain input {{ type filter hook input priority 0; {rule}; }}; }}'")
    scene.last()
    scene.repair("nft delete table ip fault")


def drop_forwarded(scene: Scene) -> None:
    """As a switch does that lets a machine send only from its own addresses. The checks come from one of those."""
    with dropping(scene.lab, sent_by=ports(scene.host)[:1], sent_to=[], only=f"ip daddr {VIP} ip saddr != {scene.host.addresses[0]}"):
        scene.last()


FAULTS = [
    Fault("cable", "The cable to the clients' network is pulled", pull_cable("eth0"), 25, DROPS_PACKETS, error="eth0 has no carrier"),
    Fault("second-cable", "The cable of the second heartbeat path is pulled", pull_cable("eth1"), 25, HARMLESS),
    Fault("silent-port", "The switch port drops all frames", silence_port(True, True), 25, DROPS_PACKETS, error=SILENT),
    Fault("deaf", "The switch port delivers nothing to the machine", silence_port(False, True), 25, DROPS_PACKETS, error=SILENT),
    Fault("mute", "The switch port accepts nothing from the machine", silence_port(True, False), 25, DROPS_PACKETS, error=SILENT),
    Fault("network-pause", "All links drop all frames for 5 s", pause_network, 5, DROPS_PACKETS, is_everywhere=True),
    # The nodes test a backup node's ports about once a minute. HAProxy closes a connection that has been silent for 50 s.
    Fault("closed-port", "A firewall closes the service's port", close_port, 75, DROPS_PACKETS, {HAPROXY: ENDS_SERVICE}),
    Fault("not-forwarded", "The director's checks pass, but the switch drops the packets that it forwards", drop_forwarded, 60,
          DROPS_PACKETS),
]
