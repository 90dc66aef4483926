"""Mistakes on a backup node, which would show only in the next failover. The status must tell of them, unless they do no harm."""
import time
from collections.abc import Callable
from dataclasses import dataclass

from fault import ENDS_SERVICE, HARMLESS, Fault, Scene
from host_faults import fill
from machine_faults import lose_power
from setups import HAPROXY, NGINX, POSTGRESQL, VIP, Service

# The slowest tests of a backup node run once a minute.
LONGEST_SECONDS = 90
UNSEEN_SECONDS = 20
# The agent follows a change of its host within this time.
SETTLING_SECONDS = 10


@dataclass(frozen=True)
class Mistake:
    cause: str
    repair: str


RESTART = "systemctl daemon-reload; systemctl restart clusterportal-agent"
DROP_IN = "/etc/systemd/system/clusterportal-agent.service.d/capability.conf"
ADD_ROUTE = "ip route replace default via 192.0.2.1"
RENAME_CARD = f"ip link set eth0 down; ip link set eth0 name ens3 up; {ADD_ROUTE}"
ISSUE_CERTIFICATES = f"""
cd /root
openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server -addext subjectAltName=IP:{VIP} -keyout key -out request
sign() {{ openssl x509 -req -in request -key key -copy_extensions copy -days "$1" | cat - key; }}
sign 90 >valid.pem
sign -1 >expired.pem
"""

HAPROXY_FILE = "/etc/haproxy/haproxy.cfg"
HAPROXY_CERTIFICATE = "install -m 600 /root/{}.pem /etc/haproxy/site.pem; systemctl reload haproxy"
HAPROXY_TLS = f"""
printf 'frontend tls\\n  bind :443 ssl crt /etc/haproxy/site.pem\\n  monitor-uri /health\\n' >>{HAPROXY_FILE}
firewall-cmd --add-port=443/tcp
{HAPROXY_CERTIFICATE.format("valid")}
"""
HTTPS_CHECK = '{"kind": "check", "name": "tls", "check": {"type": "negotiate", "service": "https", "request": "/health"}}'
PROXY_PROTOCOL = "tcp-request connection expect-proxy layer4 unless LOCALHOST"

PROGRAMS = "/usr/lib/postgresql/15"
SETTINGS = "/etc/postgresql/15/main"
OWN_SETTINGS = f"{SETTINGS}/conf.d/fault.conf"
RELOAD = "pkill -HUP -F /var/lib/postgresql/15/main/postmaster.pid"
RESTART_REPLICA = "clusterportal standby --allow stop; clusterportal online"
POSTGRESQL_CERTIFICATE = f"install -o postgres -m 600 /root/{{}}.pem {SETTINGS}/site.pem; {RELOAD}"
POSTGRESQL_TLS = f"""
printf "ssl_cert_file = '%s'\\nssl_key_file = '%s'\\n" {SETTINGS}/site.pem {SETTINGS}/site.pem >{SETTINGS}/conf.d/tls.conf
{POSTGRESQL_CERTIFICATE.format("valid")}
"""


def without_capability(name: str) -> Mistake:
    cause = f"printf '[Service]\\nCapabilityBoundingSet=~{name}\\n' | install -D -m 644 /dev/stdin {DROP_IN}; {RESTART}"
    return Mistake(cause, f"rm {DROP_IN}; {RESTART}")


def without_file(file: str) -> Mistake:
    return Mistake(f"mv {file} {file}.gone", f"mv {file}.gone {file}")


def without_module(module: str) -> Mistake:
    file = "/etc/modprobe.d/fault.conf"
    unload = "systemctl stop clusterportal-agent; ipvsadm --clear; modprobe -r ip_vs_rr ip_vs_wlc; test ! -d /sys/module/ip_vs"
    return Mistake(f"{unload}; echo 'install {module} /bin/false' >{file}; {RESTART}", f"rm {file}; {RESTART}")


def with_rule(rule: str) -> Mistake:
    return Mistake(f"iptables -I {rule}", f"iptables -D {rule}")


def with_setting(line: str, apply: str = RELOAD) -> Mistake:
    return Mistake(f"echo '{line}' >{OWN_SETTINGS}; {apply}", f"rm {OWN_SETTINGS}; {apply}")


def with_haproxy_edit(edit: str, undo: str) -> Mistake:
    line = f"sed -i '{{}}' {HAPROXY_FILE}; systemctl restart haproxy"
    return Mistake(line.format(edit), line.format(undo))


def with_expired(certificate: str) -> Mistake:
    return Mistake(certificate.format("expired"), certificate.format("valid"))


def add_tls(scene: Scene) -> None:
    for host in (scene.host, scene.other):
        scene.cluster.run(host.name, ISSUE_CERTIFICATES + (HAPROXY_TLS if scene.service is HAPROXY else POSTGRESQL_TLS))


def add_checked_tls(scene: Scene) -> None:
    """The agent checks PostgreSQL's certificate unasked."""
    add_tls(scene)
    if scene.service is HAPROXY:
        scene.run(f"clusterportal edit --add '/groups/vip/conditions={HTTPS_CHECK}'")


def hidden(name: str, words: str, mistakes: Mistake | dict[Service, Mistake], seconds: int = LONGEST_SECONDS,
           prelude: Callable[[Scene], None] | None = None) -> Fault:
    def play(scene: Scene) -> None:
        mistake = mistakes if isinstance(mistakes, Mistake) else mistakes[scene.service]
        scene.run(mistake.cause)
        scene.last_until_alerted()
        scene.run(mistake.repair)

    return Fault(name, words, play, seconds, HARMLESS, prelude=prelude)


def survived(name: str, words: str, prelude: Callable[[Scene], None], begins_degraded: bool = False) -> Fault:
    return Fault(name, f"The machine loses power, after {words}", lose_power, 25, ENDS_SERVICE, prelude=prelude,
                 begins_degraded=begins_degraded)


def on_backup(line: str) -> Callable[[Scene], None]:
    def prelude(scene: Scene) -> None:
        scene.cluster.run(scene.other.name, line)
        time.sleep(SETTLING_SECONDS)

    return prelude


def fill_backup(scene: Scene) -> None:
    """The disk stays full, so its alert must be out before the power loss."""
    fill(scene, scene.other)
    scene.cluster.await_alert(scene.began)


FAULTS = [
    hidden("agent-stopped", "The agent is stopped", Mistake("systemctl stop clusterportal-agent", "systemctl start clusterportal-agent")),
    hidden("no-net-admin", "The agent lacks the capability CAP_NET_ADMIN", without_capability("CAP_NET_ADMIN")),
    hidden("no-net-raw", "The agent lacks the capability CAP_NET_RAW", without_capability("CAP_NET_RAW")),
    hidden("lost-route", "The default route is gone", Mistake("ip route del default", ADD_ROUTE)),
    hidden("interface-down", "The interface is set down", Mistake("ip link set eth0 down", f"ip link set eth0 up; {ADD_ROUTE}")),
    hidden("loopback-port", "The service listens only on the loopback address", {
        HAPROXY: with_haproxy_edit("s/bind :80$/bind 127.0.0.1:80/", "s/bind 127.0.0.1:80$/bind :80/"),
        POSTGRESQL: with_setting("listen_addresses = localhost", RESTART_REPLICA)}),
    hidden("proxy-protocol", "The service expects the PROXY protocol",
           with_haproxy_edit(f"/bind :80$/a\\  {PROXY_PROTOCOL}", "/expect-proxy/d")),
    hidden("expired-certificate", "The certificate has expired",
           {HAPROXY: with_expired(HAPROXY_CERTIFICATE), POSTGRESQL: with_expired(POSTGRESQL_CERTIFICATE)}, prelude=add_checked_tls),
    hidden("servers-blocked", "A firewall blocks the real servers",
           with_rule("OUTPUT -m iprange --dst-range 192.0.2.21-192.0.2.22 -j DROP")),
    hidden("no-ipvs", "The kernel cannot load ip_vs", without_module("ip_vs")),
    hidden("no-scheduler", "The kernel cannot load the scheduler", without_module("ip_vs_wlc")),
    hidden("no-pg-ctl", "pg_ctl is missing", without_file(f"{PROGRAMS}/bin/pg_ctl")),
    hidden("no-fence-agent", "The fence agent is missing", without_file("/usr/sbin/fence_redfish")),
    hidden("mistyped-setting", "A setting is mistyped", with_setting("work_men = 8MB")),
    hidden("read-only", "A setting makes the server read-only", with_setting("default_transaction_read_only = on")),
    hidden("clients-blocked", "A firewall or pg_hba.conf refuses only the clients", {
        HAPROXY: Mistake("nft 'table ip fault { chain input { type filter hook input priority 0; ip saddr 172.16.0.0/24 drop; }; }'",
                         "nft delete table ip fault"),
        NGINX: with_rule(f"INPUT -d {VIP} -j DROP"),
        POSTGRESQL: Mistake(f"sed -i 's/^host shop/#&/' {SETTINGS}/pg_hba.conf; {RELOAD}",
                            f"sed -i 's/^#host shop/host shop/' {SETTINGS}/pg_hba.conf; {RELOAD}")}, UNSEEN_SECONDS),
    hidden("reset-port", "A firewall answers on the service's port with a reset",
           with_rule("INPUT -p tcp --dport 80 -j REJECT --reject-with tcp-reset"), UNSEEN_SECONDS),
    hidden("unchecked-certificate", "The certificate has expired on a port that has no check", with_expired(HAPROXY_CERTIFICATE),
           UNSEEN_SECONDS, prelude=add_tls),
    hidden("no-library", "A library is missing that only clients' queries load",
           without_file(f"{PROGRAMS}/lib/plpgsql.so"), UNSEEN_SECONDS),
    survived("renamed-card", "the backup node's interface was renamed", on_backup(RENAME_CARD)),
    survived("cleared-table", "the backup node's IPVS table was cleared", on_backup("ipvsadm --clear")),
    survived("tracked-vip", "the backup node's firewall has begun to track the VIP's connections",
             on_backup(f"iptables -t raw -D PREROUTING -d {VIP} -j CT --notrack")),
    survived("full-backup", "the backup node's disk has filled up", fill_backup, begins_degraded=True),
]
