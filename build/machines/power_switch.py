"""The machine lab's power switch: power_switch.py PORTAL LAB DISKS, in the lab's network namespace.

A request is one line: "list", or "on", "off" or "status" with a guest. The answer is one line that begins with "ok" or "error".
"""
import collections
import pathlib
import re
import socketserver
import subprocess
import sys
import threading
import time

portal, lab, disks = sys.argv[1:]
guests = collections.defaultdict(threading.Lock)


def answer(line):
    if line == "list":
        return "ok " + " ".join(sorted(lab + disk.stem for disk in pathlib.Path(disks).glob("?.disk")))
    request = re.fullmatch(f"(on|off|status) (?:{lab})?([1-9])", line)
    if not request:
        return f"error unknown request or guest; the guests are {lab}1 to {lab}9"
    with guests[request[2]]:
        end = subprocess.run([portal, "machines", request[1], lab, request[2]],
                             stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    return "ok " + end.stdout.strip() if end.returncode == 0 else "error " + " ".join(end.stderr.split())


class Request(socketserver.StreamRequestHandler):
    timeout = 10

    def handle(self):
        line = self.rfile.readline(100).decode(errors="replace").strip()
        result = answer(line)
        print(f"{time.time():.3f} {self.client_address[0]} {line!r}: {result}", flush=True)
        self.wfile.write(f"{result}\n".encode())


class Switch(socketserver.ThreadingTCPServer):
    allow_reuse_address = True


with Switch(("10.77.2.254", 7723), Request) as switch:
    print("listening", flush=True)
    switch.serve_forever()
