using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>
/// The usual keepalived pair in front of HAProxy. The same files and the same events go to real keepalived and to real agents.
/// </summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class HaproxyPairTests
{
    private const int Client = 3;

    [RootFact]
    public async Task An_imported_pair_behaves_like_keepalived()
    {
        var keepalived = Task.Factory.StartNew(
            () => Play(imported: false), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var ours = Play(imported: true);
        Assert.Equal(await keepalived, ours);
    }

    /// <summary>Answers what each node's notify script was told last after each step.</summary>
    private static List<string> Play(bool imported)
    {
        using var hosts = new SeparateHosts(2);
        var seen = new List<string>();
        foreach (var host in hosts.Network.Hosts)
        {
            Write(hosts, host);
            Haproxy(hosts, host, running: true);
        }

        if (imported)
            hosts.StartAll(Import(hosts));
        else
            Array.ForEach([1, 2], host => Keepalived(hosts, host, running: true));
        Expect(owner: 1, served: true);

        Standby(true);
        Expect(owner: 2, served: true, compareRoleOf: 2); // keepalived has no standby: it is stopped, and says so
        Standby(false);
        Expect(owner: 1, served: true);

        Haproxy(hosts, 1, running: false);
        Expect(owner: 2, served: true);
        Haproxy(hosts, 2, running: false);
        Expect(owner: 1, served: false);
        Haproxy(hosts, 2, running: true);
        Expect(owner: 2, served: true);
        Haproxy(hosts, 1, running: true);
        Expect(owner: 1, served: true);

        hosts.PowerOff(1);
        Expect(owner: 2, served: true, compareRoleOf: 2);
        return seen;

        void Standby(bool on)
        {
            if (imported)
                hosts.Ask(1, on ? "standby" : "online");
            else
                Keepalived(hosts, 1, running: !on);
        }

        void Expect(int owner, bool served, int? compareRoleOf = null)
        {
            hosts.WaitForOwner(owner);
            hosts.Until(() => Fetch(hosts) == (served ? $"lb{owner}" : ""), $"the client does not get its page from lb{owner}");
            foreach (var host in compareRoleOf is { } only ? [only] : hosts.Network.Hosts)
            {
                var role = host == owner ? "MASTER" : "BACKUP";
                hosts.Until(() => hosts.Lines(host, "roles") is [.., var last]
                    && last.Contains(role, StringComparison.Ordinal), $"lb{host} is not told {role}");
                // The priority at that moment depends on the order of the first results, also in keepalived.
                var words = hosts.Lines(host, "roles")[^1].Split(' ').Select(w => int.TryParse(w, null, out _) ? "N" : w);
                seen.Add($"lb{host}: {string.Join(' ', words)}");
            }
        }
    }

    private static Shared.Topology.ClusterTopology Import(SeparateHosts hosts)
    {
        var report = Importer.Read(new ImportRequest
        {
            Name = "lab",
            AcceptSplitRisk = true,
            Files = [.. hosts.Network.Hosts.Select(host =>
                new ImportFile($"keepalived-lb{host}.conf", File.ReadAllBytes(hosts.Own(host, "keepalived.conf"))))],
        });
        Assert.DoesNotContain(report.Lines, line => line.Outcome is ImportOutcome.Error or ImportOutcome.Warning);
        Assert.DoesNotContain(report.Problems, problem => problem.Severity == "error");
        return report.Topology!;
    }

    private static void Write(SeparateHosts hosts, int host)
    {
        File.WriteAllText(hosts.Own(host, "keepalived.conf"), $$"""
            global_defs {
                router_id lb{{host}}
            }
            vrrp_script chk_haproxy {
                script "killall -0 haproxy"
                interval 1
                weight 2
            }
            vrrp_instance VI_1 {
                state {{(host == 1 ? "MASTER" : "BACKUP")}}
                interface eth0
                virtual_router_id 51
                priority {{102 - host}}
                advert_int 1
                virtual_ipaddress {
                    10.88.0.50/24
                }
                track_script {
                    chk_haproxy
                }
                notify "{{hosts.Here}}/notify 'first argument'"
            }
            """, Encoding.ASCII);
        File.WriteAllText(hosts.Own(host, "haproxy.cfg"), $"""
            global
                maxconn 20
            defaults
                mode http
                timeout client 5s
            frontend web
                bind :80
                http-request return status 200 content-type text/plain string lb{host}

            """);
        ExecutableFile.Write(hosts.Own(host, "notify"), $"#!/bin/sh\necho \"$# $*\" >>{hosts.Here}/roles\n");
    }

    private static string Fetch(SeparateHosts hosts) => hosts.Run(Client, "curl --noproxy '*' -s -m 1 http://10.88.0.50/ || true");

    private static void Haproxy(SeparateHosts hosts, int host, bool running) => hosts.Run(host, running
        ? $"haproxy -D -f {hosts.Here}/haproxy.cfg -p {hosts.Here}/haproxy.pid >/dev/null 2>&1"
        : $"kill -9 $(cat {hosts.Here}/haproxy.pid)");

    private static void Keepalived(SeparateHosts hosts, int host, bool running)
    {
        hosts.Run(host, running
            ? $"keepalived -P -f {hosts.Here}/keepalived.conf -p {hosts.Here}/main.pid -r {hosts.Here}/vrrp.pid >/dev/null 2>&1"
            : $"kill $(cat {hosts.Here}/main.pid)");
        hosts.Until(() => File.Exists(hosts.Own(host, "main.pid")) == running, "keepalived does not start or stop");
    }
}
