using System.Globalization;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>What is exported is read again as the same topology, where the format can say it.</summary>
public class ExporterTests
{
    [Theory]
    [InlineData("lvs-dr-pair")]
    [InlineData("heartbeat-http")]
    [InlineData("lvs-dr-redhat")]
    public void A_heartbeat_cluster_is_the_same_after_export_and_import(string fixture) => Same(Import(Fixtures.Files(fixture)));

    [Fact]
    public void A_keepalived_pair_has_the_same_groups_and_services_after_export_and_import() => SameGroups(Fixtures.Files("keepalived-pair"));

    [Fact]
    public void Random_keepalived_pairs_have_the_same_groups_and_services_after_export_and_import() => Check.One(Cases.Of(300), Prop.ForAll(Arb.From(Pairs), SameGroups));

    [Fact]
    public void Random_rules_are_the_same_after_export_and_import() => Check.One(Cases.Of(300), Prop.ForAll(Arb.From(Rules), rules =>
    {
        var before = Import([Fixtures.File("ipvsadm.rules", rules)]);
        Assert.Equal(Text(before), Text(Import([Fixtures.File("ipvsadm.rules", Exporter.Ipvsadm(before)[0].Text)])));
    }));

    [Theory]
    [InlineData("lvs-dr-pair")]
    [InlineData("lvs-nat")]
    [InlineData("lvs-dr-nfs")]
    public void Rules_give_the_same_table_after_export_and_import(string fixture)
    {
        var before = Importer.Read(new ImportRequest { Name = "c", Files = Fixtures.Files(fixture) }).Topology!;
        var file = Exporter.Ipvsadm(before)[0];
        var (table, errors) = IpvsadmRestore.Read(file.Text);
        Assert.Empty(errors);
        Assert.Equal(before.VirtualServices.Sum(s => s.RealServers.Count), table.Services.Sum(s => s.Destinations.Count));
    }

    [Fact]
    public void Random_heartbeat_clusters_are_the_same_after_export_and_import() =>
        Check.One(Cases.Of(300), Prop.ForAll(Arb.From(Clusters), files => Same(Import(files))));

    [Fact]
    public void No_export_holds_a_secret()
    {
        var topology = Import(Fixtures.Files("lvs-dr-pair"));
        topology = topology with
        {
            VirtualServices = [topology.VirtualServices[0] with { Check = new HealthCheck { Type = CheckType.Negotiate, Service = "mysql", Login = "u", Password = "geheim" } }],
            FenceDevices = [new FenceDevice { Name = "f", Agent = "fence_ipmilan", Parameters = new Dictionary<string, string> { ["password"] = "geheim" } }],
        };
        foreach (var file in new[] { Exporter.Heartbeat(topology), Exporter.Ldirectord(topology), Exporter.Ipvsadm(topology), Exporter.Keepalived(topology) }.SelectMany(f => f))
            Assert.DoesNotContain("geheim", file.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_declared_hold_is_named_as_left_out()
    {
        var topology = Import(Fixtures.Files("heartbeat-http")) with { Timing = new() { HoldMs = 30_000 } };
        foreach (var file in new[] { Exporter.Heartbeat(topology)[0], Exporter.Keepalived(topology)[0] })
            Assert.Contains(file.Unsaid, u => u.Contains("timing.holdMs", StringComparison.Ordinal));
    }

    [Fact]
    public void Users_text_starts_no_line_of_its_own()
    {
        const string text = "a\"#\nnode intruder";
        var topology = Import(Fixtures.Files("lvs-dr-pair"));
        var check = topology.VirtualServices[0].Check with { Receive = text, MaintenanceFolder = "/" + text };
        topology = topology with
        {
            VirtualServices = [topology.VirtualServices[0] with { Check = check }],
            Groups = [.. topology.Groups,
                new Group { Name = "g", Resources = [new LsbResource { Name = "s", Script = "s", Arguments = [text] }] }],
        };
        var (ldirectord, haresources) = (Exporter.Ldirectord(topology)[0], Exporter.Heartbeat(topology)[1]);
        Assert.DoesNotContain("\nnode intruder", ldirectord.Text + haresources.Text, StringComparison.Ordinal);
        Assert.Matches(Import(Files([ldirectord])).VirtualServices[0].Check.Receive!, text);
        Assert.Contains(ldirectord.Unsaid, u => u.Contains("maintenancedir", StringComparison.Ordinal));
        Assert.Contains(haresources.Unsaid, u => u.Contains("group g is left out", StringComparison.Ordinal));
    }

    [Fact]
    public void What_a_format_cannot_say_is_told()
    {
        var files = Exporter.Heartbeat(Import(Fixtures.Files("pacemaker-kvm-ocfs2")));
        Assert.Contains(files[0].Unsaid, u => u.Contains("Fence devices", StringComparison.Ordinal));
        Assert.Contains(files[1].Unsaid, u => u.StartsWith("vm1 (vm /srv/images/vm1.xml)", StringComparison.Ordinal));
    }

    private static readonly Gen<ImportFile[]> Clusters =
        from keepalive in Gen.Elements("1", "500ms", "2")
        from failback in Gen.Elements("on", "off")
        from medium in Gen.Elements("bcast eth1", "ucast eth1 10.0.0.12", "serial /dev/ttyS0", "mcast eth1 225.0.0.1 694 1 0", "bcast eth1\nserial /dev/ttyS1")
        from address in Gen.Elements("IPaddr::10.0.0.100", "IPaddr::10.0.0.100/24", "10.0.0.100/24/eth0", "IPaddr::10.0.0.100/24/eth0:1/10.0.0.255", "IPaddr::10.0.0.100//eth0")
        from more in Gen.SubListOf("Filesystem::/dev/sdb1::/data::ext4", "Filesystem::nas:/x::/mnt/x::nfs::soft", "httpd", "mine::a::b", "Raid1::/etc/r::/dev/md0", "portblock::tcp::80::block")
        from second in Gen.Elements("", "b IPv6addr::2001:db8::9/64/eth0 named\n")
        from scheduler in Gen.Elements("rr", "wlc", "sh\n\tschedflags = sh-port")
        from check in Gen.Elements("checktype = connect", "checktype = ping", "checktype = 3\n\tservice = http\n\trequest = \"x.html\"\n\treceive = \"a b\"", "service = http\n\trequest = \"/\"\n\tvirtualhost = w", "checktype = off", "checktype = external\n\tcheckcommand = \"/bin/c -x y\"", "service = dns\n\trequest = \"a.example\"\n\tcheckport = 53")
        from options in Gen.SubListOf("persistent = 60\n\tnetmask = 255.255.255.0", "quiescent = yes", "fallback = 127.0.0.1:80 gate", "failurecount = 3", "checkinterval = 4", "negotiatetimeout = 7\n\tchecktimeout = 7")
        from weights in Gen.ArrayOf(Gen.Choose(0, 9), 3)
        from forwarding in Gen.Elements("gate", "masq", "ipip")
        select new[]
        {
            Fixtures.File("ha.cf", $"keepalive {keepalive}\ndeadtime 10\nwarntime 5\ninitdead 20\n{medium}\nauto_failback {failback}\nnode a\nnode b\nping 10.0.0.1\n"),
            Fixtures.File("hosts", "10.0.0.11 a\n10.0.0.12 b\n"),
            Fixtures.File("haresources", $"a {address} ldirectord::ldirectord.cf {string.Join(' ', more)}\n{second}"),
            Fixtures.File("ldirectord.cf", $"virtual = 10.0.0.100:80\n\tscheduler = {scheduler}\n\t{check}\n{string.Concat(options.Select(o => $"\t{o}\n"))}"
                + string.Concat(weights.Select((w, i) => string.Create(CultureInfo.InvariantCulture, $"\treal = 10.0.0.{20 + i}:80 {forwarding} {w} \"<u:{w * 10}>\"\n")))),
        };

    private static readonly Gen<ImportFile[]> Pairs =
        from interval in Gen.Elements("1", "0.2\nversion 3", "2")
        from failback in Gen.Elements("", "nopreempt", "preempt_delay 300")
        from addresses in Gen.SubListOf("10.0.0.101", "10.0.0.102/24 dev eth1",
            "10.0.0.103/24 brd 10.0.0.255 label eth0:3", "2001:db8::9/64")
        from routes in Gen.SubListOf("10.1.0.0/16 via 10.0.0.1", "0.0.0.0/0 via 10.0.0.1 dev eth0")
        from method in Gen.Elements("DR", "NAT", "TUN", "TUN type gue port 6080 csum", "TUN type gre")
        from scheduler in Gen.Elements("rr", "wlc", "sh\nsh-port", "mh\nmh-fallback\nmh-port")
        from options in Gen.SubListOf("persistence_timeout 60", "persistence_granularity 255.255.255.0", "inhibit_on_failure", "sorry_server 127.0.0.1 80", "delay_loop 3", "connect_timeout 4", "retry 2")
        from check in Gen.Elements("TCP_CHECK {\n}", "PING_CHECK {\n}", "HTTP_GET {\nurl {\npath /alive\nregex \"a b\"\n}\n}", "SSL_GET {\nurl {\npath /\n}\nconnect_port 8443\n}", "SMTP_CHECK {\n}", "DNS_CHECK {\nname a.example\n}", "MISC_CHECK {\nmisc_path \"/bin/c -x y\"\nmisc_timeout 7\n}", "")
        from weights in Gen.ArrayOf(Gen.Choose(0, 9), 3)
        select Enumerable.Range(1, 2).Select(node => Fixtures.File($"keepalived-lvs{node}.conf", string.Create(CultureInfo.InvariantCulture, $$"""
            global_defs {
              router_id lvs{{node}}
            }
            vrrp_instance VI_1 {
              interface eth0
              virtual_router_id 51
              priority {{200 - (50 * node)}}
              advert_int {{interval}}
              {{failback}}
              virtual_ipaddress {
                {{string.Join('\n', addresses.Prepend("10.0.0.100/24"))}}
              }
              virtual_routes {
                {{string.Join('\n', routes)}}
              }
            }
            virtual_server 10.0.0.100 80 {
              lvs_sched {{scheduler}}
              lvs_method {{method}}
              protocol TCP
              {{string.Join('\n', options)}}
              {{string.Join('\n', weights.Select((w, i) => string.Create(CultureInfo.InvariantCulture, $"real_server 10.0.0.{20 + i} 80 {{\nweight {w}\n{check}\n}}")))}}
            }
            """))).ToArray();

    private static readonly Gen<string> Rules =
        from services in Gen.SubListOf("-t 10.0.0.100:80", "-u 10.0.0.100:53 -o", "--sctp-service 10.0.0.100:99", "-t [2001:db8::9]:80", "-f 7", "-f 8 -6", "-t 10.0.0.101:0 -p 60")
        where services.Count > 0
        from scheduler in Gen.Elements("", " -s rr", " -s sh -b sh-port", " -s mh -b mh-fallback,mh-port")
        from server in Gen.Elements("-g", "-m", "-i", "-i --tun-type gue --tun-port 6080 --tun-csum", "-i --tun-type gre", "-g -x 900 -y 700")
        from weights in Gen.ArrayOf(Gen.Choose(0, 65_535), 2)
        select string.Concat(services.Select(s =>
        {
            var key = string.Join(' ', s.Split(' ').Take(s.EndsWith("-6", StringComparison.Ordinal) ? 3 : 2));
            var ipv6 = s.Contains("-6", StringComparison.Ordinal) || s.Contains('[', StringComparison.Ordinal);
            var port = s.Split(' ')[1].Split(':')[^1];
            return $"-A {s}{scheduler}\n" + string.Concat(weights.Select((w, i) => string.Create(CultureInfo.InvariantCulture,
                $"-a {key} -r {(ipv6 ? "[2001:db8::" : "10.0.0.")}{20 + i}{(ipv6 ? "]" : "")}:{(s.StartsWith("-f", StringComparison.Ordinal) ? "0" : port)} {server} -w {w}\n")));
        }));

    private static ClusterTopology Import(IReadOnlyList<ImportFile> files)
    {
        var report = Importer.Read(new ImportRequest { Name = "c", Files = files, AcceptSplitRisk = true });
        Assert.True(report.Topology is not null, string.Join('\n', report.Lines.Where(l => l.Outcome is ImportOutcome.Error)));
        return report.Topology;
    }

    private static List<ImportFile> Files(IEnumerable<ExportedFile> files) =>
        [.. files.Where(f => f.Text.Length > 0).Select(f => new ImportFile(f.Name, Encoding.UTF8.GetBytes(f.Text)))];

    private static void Same(ClusterTopology before) =>
        Assert.Equal(Text(WithoutRoles(before)), Text(WithoutRoles(Import(Files([.. Exporter.Heartbeat(before), .. Exporter.Ldirectord(before)])))));

    private static void SameGroups(IReadOnlyList<ImportFile> files)
    {
        var before = Import(files);
        var after = Import(Files(Exporter.Keepalived(before)));
        Assert.Equal(Text(before with { Paths = [], Nodes = [] }), Text(after with { Paths = [], Nodes = [] }));
    }

    /// <summary>That a director is a real server too is told by its address, which a topology without a unicast path does not hold.</summary>
    private static ClusterTopology WithoutRoles(ClusterTopology topology) => topology with { Nodes = [.. topology.Nodes.Select(n => n with { Roles = [] })] };

    private static string Text(ClusterTopology topology) => CanonicalJson.WriteIndented(topology);
}
