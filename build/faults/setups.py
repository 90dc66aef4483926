"""The clusters of the table. Each is installed by its page in setups/, which follows the manual's guides."""
from dataclasses import dataclass, field
from pathlib import Path

HERE = Path(__file__).resolve().parent
VIP = "192.0.2.100"
PORTAL = "portal"


@dataclass(frozen=True)
class Service:
    """What the faults and the client must know about the program behind the VIP."""
    protocol: str
    port: int
    processes: str  # a command that prints their ids, the first one first
    start: str = ""  # what an administrator runs after its crash, unless the cluster starts it
    data: str = ""  # the mount point of its disk
    kept_connections: int = 1
    request_seconds: float = 0.1  # between the client's new connections


HAPROXY = Service("web", 80, "pgrep -x haproxy", start="systemctl start haproxy")
NGINX = Service("web", 80, "pgrep -x nginx", start="systemctl start nginx")
SHOP = Service("web", 80, "pgrep -x shop", data="/srv/data")
POSTGRESQL = Service("postgresql", 5432, "pgrep -o -x postgres; pgrep -x postgres", data="/var/lib/postgresql",
                     kept_connections=8, request_seconds=0.25)


@dataclass(frozen=True)
class Setup:
    name: str
    title: str
    description: str  # for the manual
    service: Service
    candidates: list[str]  # the nodes that may have the VIP
    witnesses: list[str] = field(default_factory=list)
    real_servers: list[str] = field(default_factory=list)  # they run the service in place of the nodes
    disks: dict[str, str] = field(default_factory=dict)  # the name of each host's data disk
    has_portal: bool = False
    preferred: str = ""  # the node to which the VIP returns
    take_out: str = "clusterportal out-of-service --allow interruption"

    @property
    def page(self) -> Path:
        return HERE / "setups" / f"{self.name}.md"

    @property
    def nodes(self) -> list[str]:
        return self.candidates + self.witnesses


SETUPS = {setup.name: setup for setup in [
    Setup("keepalived", "A watched keepalived pair",
          "A portal [watches](guides/watch.md) keepalived, which tracks HAProxy with a weighted script. keepalived decides what clients "
          "get, and gives the VIP back to the node with the higher priority.", HAPROXY, ["lb1", "lb2"],
          has_portal=True, preferred="lb1", take_out="systemctl stop keepalived"),
    Setup("pair", "An HAProxy pair without a portal", "This is the [quick start](guides/pair.md), with its webhook.",
          HAPROXY, ["lb1", "lb2"]),
    Setup("portal", "An HAProxy pair with a portal", "This is the same pair after you [add a portal](everyday.md#add-a-portal).",
          HAPROXY, ["lb1", "lb2"], has_portal=True),
    Setup("lvs", "An LVS pair with a portal",
          "This is [the guide's](guides/lvs.md) pair with direct routing and two real servers. The test's directors lack the VIP filter, "
          "so their failovers take [4 s longer](quorum.md#safety) than on a usual kernel.", NGINX, ["lb1", "lb2"],
          real_servers=["web1", "web2"], has_portal=True),
    Setup("service", "A service on three nodes",
          "The group has [a mount, a systemd unit and a VIP](resources.md), and no check. The nodes share the disk, and have two "
          "heartbeat paths and [fence devices](fencing.md#fence-devices).", SHOP, ["app1", "app2", "app3"],
          disks={"app1": "shared", "app2": "shared", "app3": "shared"}),
    Setup("postgresql", "PostgreSQL",
          "This is [the guide's](guides/postgresql.md) primary, replica and witness, while eight clients write. The active node is the "
          "primary.", POSTGRESQL, ["db1", "db2"], witnesses=["db3"], disks={"db1": "db1", "db2": "db2"}),
]}
