#!/usr/bin/python3
"""A fence agent for the machine lab's guests. It asks power_switch.py, which runs in the lab's namespace."""
import atexit
import logging
import socket
import sys

sys.path.append("/usr/share/fence")
from fencing import EC_LOGIN_DENIED, EC_STATUS, atexit_handler, check_input, fail, fence_action, process_input, show_docs

SWITCH = ("10.77.2.254", 7723)


def ask(line):
    try:
        with socket.create_connection(SWITCH, timeout=10) as connection:
            connection.settimeout(120)
            connection.sendall(f"{line}\n".encode())
            code, _, text = connection.makefile(encoding="utf-8").readline(1000).strip().partition(" ")
    except OSError as error:
        logging.error("The lab's power switch does not answer: %s", error)
        fail(EC_LOGIN_DENIED)
    if code != "ok":
        logging.error("The lab's power switch refuses: %s", text)
        fail(EC_STATUS)
    return text


def main():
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
        lambda _, o: ask(f"{o['--action']} {o['--plug']}"),
        lambda _, o: ask(f"status {o['--plug']}"),
        lambda _, o: {name: ("", None) for name in ask("list").split()}))


main()
