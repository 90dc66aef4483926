"""Faults of a whole machine."""
import contextlib
import time
from collections.abc import Iterator

from fault import DROPS_PACKETS, ENDS_SERVICE, Fault, Scene
from host import Host
from reader import act
from setups import PORTAL
from switch import dropping, ports


def lose_power(scene: Scene) -> None:
    scene.host.off()
    scene.last()
    act(scene.lab, "power on", None, scene.host.name)


def lose_power_without_portal(scene: Scene) -> None:
    scene.lab.host(PORTAL).off()
    lose_power(scene)
    act(scene.lab, "power on", None, PORTAL)


def reboot(scene: Scene) -> None:
    scene.host.shut_down()
    scene.last()
    act(scene.lab, "power on", None, scene.host.name)


@contextlib.contextmanager
def stunned(host: Host) -> Iterator[None]:
    with dropping(host.lab, ports(host), ports(host)):
        host.group.tell("cgroup.freeze")
        yield
    # The switch's lock keeps this from waking a machine that its BMC is just switching off.
    with host.switch(), contextlib.suppress(FileNotFoundError):
        (host.group.path / "cgroup.freeze").write_text("0")


def stun(scene: Scene) -> None:
    with stunned(scene.host):
        scene.last_while_running()


def stun_in_turn(scene: Scene) -> None:
    with stunned(scene.other):
        time.sleep(6)
    time.sleep(1)
    stun(scene)


def stun_of(seconds: int) -> Fault:
    return Fault(f"stun-{seconds}", f"The machine stands still for {seconds} s", stun, seconds, DROPS_PACKETS, is_stun=True)


FAULTS = [
    Fault("power-loss", "The machine loses power", lose_power, 25, ENDS_SERVICE),
    Fault("portal-off", "The machine loses power while the portal is off", lose_power_without_portal, 25, ENDS_SERVICE),
    Fault("reboot", "You reboot the machine", reboot, 5, ENDS_SERVICE, is_planned=True),
    *map(stun_of, [3, 5, 20]),
    Fault("stuns-in-turn", "The backup node stands still for 6 s, and a second later this one for 4 s", stun_in_turn, 4,
          DROPS_PACKETS, is_stun=True),
]
