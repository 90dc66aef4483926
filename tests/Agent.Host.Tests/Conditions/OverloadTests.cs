using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>More clients than HAProxy accepts keep a connection to the VIP, and reconnect when it breaks.</summary>
[Trait("Suite", "extended")]
public sealed class OverloadTests : IDisposable
{
    private const int Client = 3;

    /// <summary>Prints the name of each node that answers after another one has.</summary>
    private const string Crowd = """
        import socket, sys, threading, time
        end, lock, last = time.monotonic() + float(sys.argv[1]), threading.Lock(), None

        def ask(connection):
            global last
            connection.sendall(b"GET / HTTP/1.1\r\nHost: web\r\n\r\n")
            while time.monotonic() < end:
                try:
                    answer = connection.recv(999)
                except TimeoutError:
                    if sys.argv[2] == "patient":
                        continue
                    raise
                if not answer:
                    raise ConnectionError
                with lock:
                    if last != answer[-3:]:
                        last = answer[-3:]
                        print(last.decode(), flush=True)
                return

        def visit():
            while time.monotonic() < end:
                try:
                    with socket.create_connection(("10.88.0.50", 80), timeout=2) as connection:
                        while time.monotonic() < end:
                            ask(connection)
                            time.sleep(0.3)
                except OSError:
                    time.sleep(0.1)

        for _ in range(50):
            threading.Thread(target=visit).start()
        """;

    private readonly SeparateHosts _hosts = new(2);

    public OverloadTests() => File.WriteAllText(_hosts.PathOf("crowd.py"), Crowd);

    [RootFact]
    public async Task An_overload_moves_the_vip_at_most_once_and_the_status_says_why()
    {
        StartPair();

        var crowd = Task.Run(() => RunCrowd(seconds: 20, "patient"));
        _hosts.Until(() => _hosts.Network.Hosts.Any(KeepsOverload), "no node says that it keeps the overloaded VIP");

        Assert.InRange((await crowd).Length, 1, 2);
        _hosts.Until(() => _hosts.Network.Hosts.All(host => Check(host)?.State == ConditionState.Passing), "a check does not recover");
    }

    [RootFact]
    public async Task A_service_that_hangs_under_its_overload_still_fails_over()
    {
        StartPair();
        var crowd = Task.Run(() => RunCrowd(seconds: 25, "impatient"));
        _hosts.Until(() => _hosts.Network.Hosts.Any(KeepsOverload), "no node says that it keeps the overloaded VIP");
        var owner = _hosts.Owner!.Value;

        _hosts.Run(owner, $"kill -STOP $(cat {_hosts.Here}/haproxy.pid)");

        _hosts.WaitForOwner(3 - owner);
        Assert.Equal($"lb{3 - owner}", (await crowd)[^1]);
    }

    public void Dispose() => _hosts.Dispose();

    private string[] RunCrowd(int seconds, string temper) => _hosts.Run(Client, $"python3 {_hosts.PathOf("crowd.py")} {seconds} {temper}")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private ConditionReport? Check(int host) => _hosts.TryReport(host)?.Conditions.FirstOrDefault(one => one.Name == "health");

    private bool KeepsOverload(int host) => Check(host)?.Detail.Contains("has followed the VIP", StringComparison.Ordinal) == true;

    private void StartPair()
    {
        foreach (var host in _hosts.Network.Hosts)
        {
            File.WriteAllText(_hosts.Own(host, "haproxy.cfg"), $"""
                global
                    maxconn 40
                defaults
                    mode http
                    timeout client 30s
                frontend web
                    bind :80
                    http-request return status 200 content-type text/plain string lb{host}

                """);
            _hosts.Run(host, $"haproxy -D -f {_hosts.Here}/haproxy.cfg -p {_hosts.Here}/haproxy.pid >/dev/null 2>&1");
        }

        var trio = SeparateHosts.Trio(new Group
        {
            Name = "web",
            Resources = [new IpResource { Name = "vip", Address = "10.88.0.50", PrefixLength = 24, Interface = "eth0" }],
            Conditions = [new HttpCondition { Name = "health", Port = 80, Request = "/health", Fall = 2 }],
            MoveWhenNotServed = true,
        });
        _hosts.StartAll(trio with
        {
            Nodes = [.. trio.Nodes.Take(2)],
            Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
            Timing = new(),
        });
        _hosts.WaitForOwner(1);
    }
}
