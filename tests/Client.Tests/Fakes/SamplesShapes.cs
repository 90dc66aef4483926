using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Clusters of other shapes than the pair of directors.</summary>
public static class SamplesShapes
{
    public static ClusterStatus Pair() => Running(["lb1", "lb2"], [Floating(0)]);

    /// <summary>The same under keepalived, with agents that observe.</summary>
    public static ClusterStatus Watched() => With(Pair(), report => report with
    {
        Membership = new(),
        Peers = [],
        Groups = [],
        Placement = [],
        CutOver = new()
        {
            Observing = true,
            Predecessors = ["keepalived"],
            Groups = [.. report.Groups.Where(group => group.State == GroupState.Started).Select(group => group.Group)],
            Watch = new() { Groups = [report.Groups is [var running] ? running : new() { Group = Floating(0).Name }] },
        },
    });

    /// <summary>A primary, a replica, and one that is behind.</summary>
    public static ClusterStatus Database()
    {
        var clone = new Group
        {
            Name = "copies",
            Resources = [new OcfResource { Name = "postgres", Type = "pgsql", OnEveryMember = true, Coordinated = true }],
        };
        return With(Running(["db1", "db2", "db3"], [Floating(0), clone]), report => report with
        {
            Resources = [new() { Group = clone.Name, Resource = "postgres", State = GroupState.Started }],
            Copies = [new("postgres", report.Node == "db1", Score: 100) { Replicating =
                report.Node == "db1" ? null : report.Node == "db2" }],
        });
    }

    /// <summary>16 nodes, 50 groups and 200 real servers, with one node lost and one server down.</summary>
    public static ClusterStatus Wide()
    {
        var director = Floating(0) with { Resources = [.. Floating(0).Resources, new DirectorResource { Name = "director" }] };
        var status =
            Running([.. Enumerable.Range(1, 16).Select(i => $"n{i}")], [director, .. Enumerable.Range(1, 49).Select(Floating)], "n7");
        List<RealServer> servers = [.. Enumerable.Range(1, 200).Select(i => new RealServer { Address = $"10.1.0.{i}" })];
        var service =
            new VirtualService { Name = "http", Group = director.Name, Address = "192.0.2.100", Port = 80, RealServers = servers };
        var row = Samples.Healthy().Nodes[0].Report!.Table.Services[0];
        row = row with { Destinations = [.. servers.Select(server => row.Destinations[0] with { Remote = server.Address + ":80" })] };
        return With(status with { Topology = status.Topology with { VirtualServices = [service] } }, report => report with
        {
            Table = new() { Kind = TableKind.Kernel, Services = [row] },
            Checks = [.. row.Destinations.Select((line, i) =>
                new CheckReport { Service = "http", RealServer = line.Remote, State = i == 41 ? CheckState.Down : CheckState.Up })],
        });
    }

    public static ClusterStatus WebOnNfs()
    {
        var files = new FilesystemResource { Name = "files", Device = "192.0.2.9:/www", Directory = "/var/www", FsType = "nfs" };
        var apache = new SystemdResource { Name = "apache", Unit = "apache2.service" };
        return Running(["www1", "www2", "www3"], [Floating(0) with { Resources = [files, .. Floating(0).Resources, apache] }]);
    }

    public static ClusterStatus Machines()
    {
        string[] names = ["mail", "wiki", "git", "build", "ldap"];
        var groups = names.Select(name =>
            new Group { Name = name, Resources = [new VmResource { Name = name, Config = $"/vm/{name}.xml" }] });
        return Running(["kvm1", "kvm2", "kvm3"], [.. groups]);
    }

    private static Group Floating(int i) =>
        new() { Name = $"web{i}", Resources = [new IpResource { Name = $"vip{i}", Address = $"192.0.2.{100 + i}" }] };

    private static ClusterStatus With(ClusterStatus status, Func<NodeReport, NodeReport> change) =>
        status with { Nodes = [.. status.Nodes.Select(node => node with { Report = change(node.Report!) })] };

    private static ClusterStatus Running(string[] names, Group[] groups, string? lost = null)
    {
        var (sample, up) = (Samples.Healthy(), Array.FindAll(names, name => name != lost));
        var membership = sample.Nodes[0].Report!.Membership with
        {
            Partition = up,
            ViewMembers = up,
            Coordinator = up[0],
            Votes = up.Length,
            VotesTotal = names.Length,
            VotesNeeded = (names.Length / 2) + 1,
        };
        var status = sample with
        {
            Topology = sample.Topology with
            {
                Nodes = [.. names.Select(name => new Node { Name = name })],
                Groups =
                groups,
                VirtualServices = []
            },
            Nodes = [.. names.Select(name => Samples.Node(name, up, owner: null) with { Connected = name != lost })],
        };
        return With(status, report => report with
        {
            Membership = membership,
            Peers = [.. names.Where(name => name != report.Node).Select(name => new PeerReport { Node = name, Up = name != lost })],
            Groups = [.. On(report.Node).Select(group => new GroupReport { Group = group.Name, State = GroupState.Started })],
            Addresses = [.. On(report.Node).SelectMany(group => group.Resources.OfType<IpResource>())
                .Select(vip => new AddressReport { Address = vip.Address, Set = true, GateOpen = true })],
        });

        IEnumerable<Group> On(string node) => groups.Where((group, i) => group.OnEveryMember || up[i % up.Length] == node);
    }
}
