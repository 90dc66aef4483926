#!/usr/bin/python3
"""A fence agent for all numbered hosts of a lab, like that of a power strip. It asks their BMCs."""
import atexit
import json
import subprocess
import sys
from pathlib import Path

sys.path.append("/usr/share/fence")
from fencing import EC_LOGIN_DENIED, EC_STATUS, atexit_handler, check_input, fail, fence_action, process_input, show_docs

PLUGS = [line.split() for line in Path("/opt/lab/plugs").read_text().splitlines()]
BMC_OF = {plug: bmc for number, name, bmc in PLUGS for plug in (number, name)}


def ask(plug: str, path: str = "", *options: str) -> dict[str, str]:
    if plug not in BMC_OF:
        fail(EC_STATUS)
    url = f"https://{BMC_OF[plug]}/redfish/v1/Systems/1{path}"
    curl = subprocess.run([*"curl -sSfk --connect-timeout 10 -m 120 -u fence:change-me".split(), *options, url], stdout=subprocess.PIPE)
    if curl.returncode:
        fail(EC_LOGIN_DENIED)
    return json.loads(curl.stdout)


def power_of(plug: str) -> str:
    return ask(plug)["PowerState"].lower()


def switch(plug: str, action: str) -> None:
    kind = "On" if action == "on" else "ForceOff"
    ask(plug, "/Actions/ComputerSystem.Reset", "--json", json.dumps({"ResetType": kind}))


def main() -> None:
    known = ["no_login", "no_password", "port"]
    atexit.register(atexit_handler)
    options = check_input(known, process_input(known))
    show_docs(options, {
        "shortdesc": "Power switch of the machine lab",
        "longdesc": "Cuts and restores the power of a guest. The plug is the guest's name or number.",
        "vendorurl": "",
    })
    sys.exit(fence_action(
        None, options,
        lambda _, o: switch(o["--plug"], o["--action"]),
        lambda _, o: power_of(o["--plug"]),
        lambda _, o: {name: ("", power_of(name)) for _, name, _ in PLUGS}))


main()
