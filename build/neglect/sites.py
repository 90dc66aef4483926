"""The three clusters, each with the faults that have a meaning for it."""
from dataclasses import dataclass, replace

from faults import ADD_ROUTE, CAPABILITIES, FULL_DISK, LOST_ROUTE, RENAMED_CARD, Fault

VIP = "192.0.2.100"
ONLY_CLIENTS = "concerns only the VIP or only the clients' addresses"


@dataclass(frozen=True)
class Site:
    nodes: list[str]
    request: str
    failover_seconds: int  # several times as long as a sound failover
    settling_seconds: int  # for a restarted standby to rejoin
    faults: list[Fault]


def port_test(port: int) -> str:
    return rf"its port {port} fails a test.*\[host-unready\]"


def filtering(name: str, rule: str, announcement: str = "", limit: str = "") -> Fault:
    cause = f"nft 'table ip neglect {{ chain one {{ type filter hook input priority 0; {rule}; }}; }}'"
    return Fault(name, cause, "nft delete table ip neglect", announcement, limit)


HAPROXY = "/etc/haproxy/haproxy.cfg"
HTTPS = f"""
install -m 600 /opt/lab/valid.pem /etc/haproxy/site.pem
grep -q site.pem {HAPROXY} || printf 'frontend tls\\n  bind :443 ssl crt /etc/haproxy/site.pem\\n  monitor-uri /health\\n' >>{HAPROXY}
firewall-cmd --permanent --add-port=443/tcp; firewall-cmd --reload; systemctl reload haproxy
"""
HTTPS_CONDITION = """
[ "$(hostname)" != lb2 ] || clusterportal-agent export | grep -q https || clusterportal-agent edit --allow none \
  --add '/groups/vip/conditions={"kind": "check", "name": "tls", "check": {"type": "negotiate", "service": "https", "request": "/health"}}'
"""


def haproxy_binds(name: str, words: str) -> Fault:
    change = "sed -i 's/bind {}$/bind {}/' " + HAPROXY + "; systemctl restart haproxy"
    return Fault(name, change.format(":80", words), change.format(words, ":80"), port_test(80))


def haproxy_certificate(name: str, preparation: str, announcement: str = "", limit: str = "") -> Fault:
    change = "install -m 600 /opt/lab/{}.pem /etc/haproxy/site.pem; systemctl reload haproxy"
    return Fault(name, change.format("expired"), change.format("valid"), announcement, limit, preparation=preparation,
                 request=f"curl -fsS -m 2 --cacert /opt/lab/authority.pem https://{VIP}/health")


PAIR = Site(["lb1", "lb2"], f"curl -fsS -m 2 http://{VIP}/health", failover_seconds=15, settling_seconds=5, faults=[
    Fault("program stopped", "systemctl stop haproxy", "systemctl start haproxy", r"connection refused.*\[condition-failed\]"),
    Fault("configuration expects the PROXY protocol",
          f"sed -i '/bind :80$/a\\  tcp-request connection expect-proxy layer4 unless LOCALHOST' {HAPROXY}; systemctl reload haproxy",
          f"sed -i /expect-proxy/d {HAPROXY}; systemctl reload haproxy", port_test(80)),
    haproxy_binds("port only on loopback", "127.0.0.1:80"),
    Fault("firewall without the port", "firewall-cmd --remove-port=80/tcp", "firewall-cmd --add-port=80/tcp", port_test(80)),
    filtering("firewall against the clients", "ip saddr 172.16.0.0/24 drop", limit=ONLY_CLIENTS),
    LOST_ROUTE,
    RENAMED_CARD,
    *CAPABILITIES,
    FULL_DISK,
    haproxy_certificate("certificate that no check sees", HTTPS, limit="a port that the topology does not name"),
    haproxy_certificate("certificate expired", HTTPS + HTTPS_CONDITION, r"\[certificate-expired\]"),
])


def without_module(module: str, announcement: str) -> Fault:
    file = "/etc/modprobe.d/neglect.conf"
    return Fault(f"module {module}", f"echo 'install {module} /bin/false' >{file}", f"rm {file}", announcement, needs_reboot=True)


def with_rule(name: str, rule: str, announcement: str = "", limit: str = "") -> Fault:
    return Fault(name, f"iptables -I {rule}", f"iptables -D {rule}", announcement, limit)


def without_rule(name: str, rule: str, announcement: str = "", limit: str = "") -> Fault:
    return Fault(name, f"iptables -D {rule}", f"iptables -I {rule}", announcement, limit)


LVS_REQUEST = f"for _ in 1 2 3 4; do curl -fsS -m 3 {VIP} || exit; done"
LVS = Site(["lb1", "lb2"], LVS_REQUEST, failover_seconds=35, settling_seconds=15, faults=[
    Fault("program stopped", "systemctl stop clusterportal-agent", "systemctl start clusterportal-agent", r"\[node-lost\]"),
    Fault("configuration without the table", "ipvsadm --clear", "true", is_harmless=True),
    without_rule("port closed", "INPUT -i eth0 -p tcp --dport 80 -j ACCEPT", port_test(80)),
    with_rule("port answers with a reset", "INPUT -p tcp --dport 80 -j REJECT --reject-with tcp-reset", limit="answers with a reset"),
    with_rule("firewall against the real servers", "OUTPUT -m iprange --dst-range 192.0.2.21-192.0.2.22 -j DROP", "192.0.2.21|web1"),
    without_rule("firewall tracks the VIP", f"PREROUTING -t raw -d {VIP} -j CT --notrack"),
    with_rule("firewall against the VIP", f"INPUT -d {VIP} -j DROP", limit=ONLY_CLIENTS),
    RENAMED_CARD,
    without_module("ip_vs", r"the kernel has no ip_vs.*\[condition-failed\]"),
    without_module("ip_vs_rr", r"\[table-refused\]"),
    *CAPABILITIES,
    FULL_DISK,
])

SETTINGS = "/etc/postgresql/15/main"
OWN_SETTINGS = f"{SETTINGS}/conf.d/neglect.conf"
RELOAD = "pkill -HUP -F /var/lib/postgresql/15/main/postmaster.pid || true"
RESTART_COPY = "clusterportal-agent standby --allow stop; clusterportal-agent online"
# A commit needs one standby, so the next one restarts only when this one replicates again.
AWAIT_COPY = "timeout 120 sh -c 'until clusterportal-agent status | grep -q \"db on $(hostname): .*replicating\"; do sleep 1; done'"
PSQL = f"PGCONNECT_TIMEOUT=2 timeout 5 /usr/lib/postgresql/15/bin/psql -h {VIP} -U shop"
INSERT = f"{PSQL} -c 'insert into orders values (0)'"
INSTALL_CERTIFICATE = f"install -o postgres -m 600 /opt/lab/{{}}.pem {SETTINGS}/site.pem; {RELOAD}"
TLS = f"""printf "ssl_cert_file = '%s'\\nssl_key_file = '%s'\\n" {SETTINGS}/site.pem {SETTINGS}/site.pem >{SETTINGS}/conf.d/tls.conf; """


def setting(name: str, line: str, announcement: str) -> Fault:
    return Fault(name, f"echo '{line}' >{OWN_SETTINGS}; {RELOAD}", f"rm {OWN_SETTINGS}; {RELOAD}", announcement)


def missing(name: str, file: str, announcement: str = "", limit: str = "", request: str = "") -> Fault:
    return Fault(name, f"mv {file} {file}.gone", f"mv {file}.gone {file}", announcement, limit, request=request)


POSTGRESQL = Site(["db1", "db2", "db3"], INSERT, failover_seconds=45, settling_seconds=10, faults=[
    missing("program pg_ctl", "/usr/lib/postgresql/15/bin/pg_ctl", r"\[resource-impaired\]"),
    missing("program fence_redfish", "/usr/sbin/fence_redfish", r"Not installed on this node: fence_redfish"),
    setting("configuration mistyped", "work_men = 8MB", r"work_men.*\[resource-impaired\]"),
    setting("configuration read-only", "default_transaction_read_only = on", r"would refuse all writes.*\[host-unready\]"),
    Fault("configuration without the clients' login", f"sed -i 's/^host shop/#&/' {SETTINGS}/pg_hba.conf; {RELOAD}",
          f"sed -i 's/^#host shop/host shop/' {SETTINGS}/pg_hba.conf; {RELOAD}", limit="a line of `pg_hba.conf`"),
    Fault("port only on loopback", f"echo 'listen_addresses = localhost' >{OWN_SETTINGS}; {RESTART_COPY}; {AWAIT_COPY}",
          f"rm {OWN_SETTINGS}; {RESTART_COPY}", port_test(5432)),
    filtering("firewall without the port", "tcp dport 5432 drop", port_test(5432)),
    Fault("certificate expired", INSTALL_CERTIFICATE.format("expired"), INSTALL_CERTIFICATE.format("valid"),
          r"The certificate of db .*\[host-unready\]", preparation=TLS + INSTALL_CERTIFICATE.format("valid"),
          request=f"PGSSLMODE=verify-ca PGSSLROOTCERT=/opt/lab/authority.pem {INSERT}"),
    LOST_ROUTE,
    Fault("interface down", "ip link set eth0 down", f"ip link set eth0 up; {ADD_ROUTE}", r"\[path-down\]", spares_a_standby=True),
    missing("module plpgsql", "/usr/lib/postgresql/15/lib/plpgsql.so", limit="A library that a database loads only for a client's query",
            request=f"{PSQL} -c 'do $$ begin insert into orders values (0); end $$'"),
    *CAPABILITIES,
    replace(FULL_DISK, is_harmless=False, spares_a_standby=True),
])

SITES = {"pair": PAIR, "lvs": LVS, "postgresql": POSTGRESQL}
