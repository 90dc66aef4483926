"""A guide's cluster in its lab, as its administrator and its client see it."""
import re
import subprocess
import time
from collections.abc import Callable

from lab import Lab
from page import Failure
from reader import act, execute
from sites import VIP, Site

RECOVERY_SECONDS = 400
ISSUE_CERTIFICATES = f"""
key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
openssl req -x509 $key -subj /CN=authority -keyout authority.key -out authority.pem
openssl req $key -subj /CN=server -addext subjectAltName=IP:{VIP} -keyout server.key -out request
sign() {{ openssl x509 -req -in request -CA authority.pem -CAkey authority.key -copy_extensions copy -days "$1" | cat - server.key; }}
sign 90 >valid.pem
sign -1 >expired.pem
"""


def within(seconds: int, condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(1)
    return True


class Cluster:
    def __init__(self, lab: Lab, site: Site) -> None:
        self.lab = lab
        self.site = site

    def issue_certificates(self) -> None:
        """The hosts find them in /opt/lab."""
        if not (self.lab.share / "expired.pem").exists():
            subprocess.run(["sh", "-ec", ISSUE_CERTIFICATES], cwd=self.lab.share, check=True, capture_output=True)

    def attempt(self, host: str, line: str) -> tuple[bool, str]:
        code, lines = execute(self.lab.host(host), line)
        return code == 0, "\n".join(lines)

    def run(self, host: str, line: str) -> str:
        has_passed, output = self.attempt(host, "set -e\n" + line)
        if not has_passed:
            raise Failure(f"{host}# {line}\n{output}")
        return output

    def switch(self, action: str, node: str) -> None:
        act(self.lab, action, None, node)

    def bring_back(self, node: str) -> None:
        """A repair can let a waiting fence request through, which switches the node off once more while it boots."""
        try:
            self.start(node)
        except Failure as failure:
            print(f"{self.lab.name}, {node} is started again: {failure}")
            self.start(node)

    def start(self, node: str) -> None:
        self.switch("power on", node)
        self.run(node, "systemctl enable --now clusterportal-agent")

    def status(self, node: str) -> str:
        return self.attempt(node, "clusterportal-agent status")[1]

    def warnings(self, node: str) -> list[str]:
        return re.findall(r"^problem +((?:warning|critical): .*)", self.status(node), re.M)

    def holders(self) -> list[str]:
        return [node for node in self.site.nodes if VIP in self.run(node, f"ip -brief address show to {VIP}")]

    def recover(self) -> None:
        """Follows the printed remedies until the cluster is healthy and serves its client."""
        if not within(RECOVERY_SECONDS, self.has_recovered):
            raise Failure(f"The cluster does not recover:\n{self.status(self.site.nodes[0])}")

    def has_recovered(self) -> bool:
        status = self.status(self.site.nodes[0])
        remedies = re.findall(r"^problem +(.*)\nremedy .*(clusterportal(?:-agent)? (?:rebuild|cleanup) \w+)", status, re.M)
        for problem, command in remedies:
            named = [node for node in self.site.nodes if node in problem]
            self.attempt(min(named, key=problem.index, default=self.site.nodes[0]), command)
        is_healthy = re.search(r"^verdict +Healthy", status, re.M) is not None
        return is_healthy and self.attempt("client", self.site.request)[0]
