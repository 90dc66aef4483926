using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Admission;

public sealed class ImportedCheckTests
{
    [Theory]
    [InlineData("/usr/bin/curl -f http://127.0.0.1:8080/health", 8080)]
    [InlineData("/usr/bin/curl -k https://localhost/", 443)]
    [InlineData("/bin/nc -z localhost 6443", 6443)]
    [InlineData("/bin/nc -z localhost 3306", null)]
    [InlineData("/usr/bin/curl http://127.0.0.10/", null)]
    [InlineData("/usr/bin/curl http://localhost:99999/", null)]
    [InlineData("/usr/bin/killall -0 haproxy", null)]
    public void An_import_checks_the_ports_that_its_files_name(string script, int? port)
    {
        var report = Importer.Read(Request("web", script));
        Assert.DoesNotContain(report.Problems, problem => problem.Severity == "error");
        Assert.False(ClientCheck.IsIn(report.Topology!));
        var tested = DefaultClientChecks.Add(report.Topology!);
        Assert.Equal(port, tested.Groups[0].ClientCheck?.Port);
        Assert.All(tested.VirtualServices, service => Assert.Null(service.ClientCheck));
        Assert.Equal([80], ProbeTargets.Of(1, report.Topology!, url: null).Topology.VirtualServices.Select(s => s.Port));
    }

    [Theory]
    [InlineData(CheckType.Off)]
    [InlineData(CheckType.Ping)]
    public void A_declared_check_ends_the_default_ones_of_its_group(CheckType type)
    {
        var imported = Importer.Read(Request("web", "/bin/nc -z localhost 443")).Topology!;
        var declared = imported with { Groups = [imported.Groups[0] with { ClientCheck = new() { Type = type } }] };
        Assert.Equal(CanonicalJson.Write(declared), CanonicalJson.Write(DefaultClientChecks.Add(declared)));
    }

    private static ImportRequest Request(string name, string script) => new()
    {
        Name = name,
        AcceptSplitRisk = true,
        Files = [new("keepalived.conf", Encoding.UTF8.GetBytes($$"""
            vrrp_script up {
                script "{{script}}"
            }
            vrrp_instance web {
                interface eth0
                virtual_router_id 7
                unicast_src_ip 192.0.2.11
                unicast_peer {
                    192.0.2.12
                }
                virtual_ipaddress {
                    192.0.2.100/24
                }
                track_script {
                    up
                }
            }
            {{Service(80, "protocol TCP")}}
            {{Service(53, "protocol UDP")}}
            {{Service(81, "persistence_timeout 60")}}
            """))],
    };

    private static string Service(int port, string option) =>
        $"virtual_server 192.0.2.100 {port} {{\nlb_algo rr\nlb_kind DR\n{option}\nreal_server 192.0.2.21 {port} {{\nweight 1\n}}\n}}";
}
