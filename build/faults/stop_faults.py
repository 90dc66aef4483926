"""A reboot in which the service is slow to stop. Meanwhile it answers nobody, and keeps its data open."""
import time

from fault import ENDS_SERVICE, Fault, Scene
from reader import act
from setups import HAPROXY, POSTGRESQL, SHOP

# This is longer than a resource's least stop timeout, and than the TimeoutStopSec of the agent's unit.
STOP_SECONDS = 40
OFF_SECONDS = 5


def slow_unit(unit: str, program: str) -> str:
    return f"""
install -D -m 644 /dev/stdin /run/systemd/system/{unit}.service.d/fault.conf <<EOF
[Service]
ExecStop=/bin/sh -c 'pkill -STOP -x {program}; sleep {STOP_SECONDS}; pkill -CONT -x {program}'
EOF
systemctl daemon-reload
"""


# PostgreSQL ends its sessions at once, and then waits for its last checkpoint.
SLOW_CHECKPOINT = f"""
checkpointer=$(pgrep -f '^postgres: .*checkpointer')
kill -STOP $checkpointer
setsid --fork sh -c "sleep {STOP_SECONDS}; kill -CONT $checkpointer" >/dev/null 2>&1
"""
DELAYS = {HAPROXY: slow_unit("haproxy", "haproxy"), SHOP: slow_unit("app", "shop"), POSTGRESQL: SLOW_CHECKPOINT}


def reboot_slowly(scene: Scene) -> None:
    scene.run(DELAYS[scene.service])
    scene.host.shut_down()
    time.sleep(OFF_SECONDS)
    scene.repair_began = time.monotonic()
    act(scene.lab, "power on", None, scene.host.name)


FAULTS = [
    Fault("slow-stop", f"You reboot the machine, and the service needs {STOP_SECONDS} s to stop", reboot_slowly,
          STOP_SECONDS + OFF_SECONDS, ENDS_SERVICE, is_planned=True),
]
