"""A host's management controller: as much of Redfish as fence_redfish uses."""
import base64
import http.server
import json
import ssl

from processes import run

SYSTEM = "/redfish/v1/Systems/1"
RESET = SYSTEM + "/Actions/ComputerSystem.Reset"
LOGIN = "Basic " + base64.b64encode(b"fence:change-me").decode()


class Redfish(http.server.BaseHTTPRequestHandler):
    disable_nagle_algorithm = True

    def do_GET(self):
        power = "On" if self.server.host.group.runs() else "Off"
        page = {"/redfish/v1": {"Systems": {"@odata.id": "/redfish/v1/Systems"}},
                "/redfish/v1/Systems": {"Members": [{"@odata.id": SYSTEM}]},
                SYSTEM: {"PowerState": power, "Actions": {"#ComputerSystem.Reset": {"target": RESET}}}}.get(self.path.rstrip("/"))
        if self.accept(page):
            self.answer(page)

    def do_POST(self):
        host = self.server.host
        kind = json.loads(self.rfile.read(int(self.headers["Content-Length"]))).get("ResetType")
        actions = {"On": [host.on], "ForceOff": [host.off], "ForceRestart": [host.off, host.on]}.get(kind)
        if self.accept(self.path == RESET and actions):
            self.log_message("%s %s", kind, host.name)
            for action in actions:
                action()
            self.answer({})

    def accept(self, known):
        error = 401 if self.headers["Authorization"] != LOGIN else None if known else 404
        if error:
            self.send_error(error)
        return not error

    def answer(self, page):
        body = json.dumps(page).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def equip(server, host):
    key = host.folder / "bmc.pem"
    run(*"openssl req -x509 -newkey ed25519 -nodes -subj /CN=bmc -keyout".split(), key, "-out", key, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(key)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    server.host = host
    return server
