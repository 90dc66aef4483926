"""The process that holds a lab's switches and router, and serves its mirror and BMCs: router.py LAB OWNER."""
import ctypes
import os
import socketserver
import sys
import threading
import time
from pathlib import Path

import bmc
import debian
from host import network
from lab import Lab

NETWORK_NAMESPACE = 0x40000000
LIFE_SECONDS = 12 * 3600


def serve(server):
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()


def listen(lab, servers):
    """Only this thread enters the lab's network, so that the mirror's threads can still download."""
    if ctypes.CDLL(None).unshare(NETWORK_NAMESPACE):
        sys.exit("The lab's network namespace could not be made.")
    (lab.folder / "network").symlink_to(f"/proc/{os.getpid()}/fd/{os.open('/proc/thread-self/ns/net', os.O_RDONLY)}")
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    # A switch does not filter what it bridges.
    for setting in Path("/proc/sys/net/bridge").glob("bridge-nf-call-*"):
        setting.write_text("0")
    managed = [host for host in lab.hosts.values() if host.bmc]
    bridges = sorted({network(address) for host in lab.hosts.values() for address in [*host.addresses, host.bmc] if address})
    lab.ip(["link set lo up",
            *(f"link add {bridge} address 02:01:00:00:00:{n:02x} up type bridge mcast_snooping 0" for n, bridge in enumerate(bridges)),
            *(f"address add {bridge}.1/24 dev {bridge}" for bridge in bridges),
            *(f"address add {host.bmc}/24 dev {network(host.bmc)}" for host in managed)])
    servers += [socketserver.ThreadingTCPServer(("", 80), debian.Mirror),
                *(bmc.equip(socketserver.ThreadingTCPServer((host.bmc, 443), bmc.Redfish), host) for host in managed)]


def main(name, owner):
    lab, servers, deadline = Lab(name), [], time.monotonic() + LIFE_SECONDS
    thread = threading.Thread(target=listen, args=(lab, servers))
    thread.start()
    thread.join()
    if not servers:
        sys.exit(1)
    for server in servers:
        serve(server)
    (lab.folder / "ready").touch()
    while Path("/proc", owner).exists() and time.monotonic() < deadline:
        time.sleep(1)
    lab.group.tell("cgroup.kill")


main(*sys.argv[1:])
