using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public class PlacementFieldTests
{
    private static readonly SystemdResource Apache = new() { Name = "apache", Unit = "apache2" };
    private static readonly OcfResource Disk = new() { Name = "disk", Type = "drbd", OnEveryMember = true, Promotable = true };
    private static readonly PrimaryResource Primary = new() { Name = "primary", Of = "disk" };
    private static readonly Group Disks = new() { Name = "disks", Resources = [Disk] };
    private static readonly Group Store = new()
    {
        Name = "store",
        Resources = [Primary],
        Constraints = [new GroupConstraint(ConstraintKind.With, "disks")],
    };

    private static readonly ClusterTopology Pair = Samples.Pair with
    {
        Nodes = [.. Samples.Pair.Nodes.Take(2)],
        Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        VirtualServices = [],
    };

    public static TheoryData<Resource, bool> Resources => new()
    {
        { Apache, false },
        { Mount("nfs"), false },
        { Mount("ext4"), true },
        { new OcfResource { Name = "f", Type = "Filesystem", Parameters = Parameter("fstype", "nfs4") }, false },
        { new OcfResource { Name = "f", Type = "Filesystem", Parameters = Parameter("fstype", "xfs") }, true },
        { new OcfResource { Name = "l", Type = "LVM-activate" }, true },
        { new LsbResource { Name = "d", Script = "/etc/ha.d/resource.d/drbddisk" }, true },
        { new LsbResource { Name = "g", Script = "libvirt-guests" }, true },
        { new SystemdResource { Name = "m", Unit = "srv-data.mount" }, true },
        { new SystemdResource { Name = "d", Unit = "drbd-promote@data.service" }, true },
        { new SystemdResource { Name = "d", Unit = "drbd" }, true },
        { new VmResource { Name = "v", Config = "/v.xml" }, true },
        { Primary, true },
    };

    public static TheoryData<string, Group[]> Broken => new()
    {
        { "promotable-not-clone", [Disks with { Resources = [Disk with { OnEveryMember = false }] }] },
        { "unknown-promotable", [Disks with { Resources = [Disk with { Promotable = null }] }, Store] },
        { "primary-without-clone", [Disks, Store with { Constraints = [new GroupConstraint(ConstraintKind.After, "disks")] }] },
        { "primary-not-exclusive", [Disks, Store with { Resources = [Primary with { Exclusive = false }] }] },
        { "duplicate-resource", [Disks, Store with { Resources = [Primary, Primary with { Name = "second" }] }] },
        { "primary-with-weights", [Disks, Store with { Conditions = [new FileCondition { Name = "f", Path = "/f", Weight = 1 }] }] },
        { "restart-not-after", [Disks, Store with { Constraints = [Store.Constraints[0] with { Restart = true }] }] },
        { "optional-not-after", [Disks, Store with { Constraints = [Store.Constraints[0] with { Optional = true }] }] },
        { "timeout-with-data", [Disks, Store with { Takeover = TakeoverPolicy.Timeout }] },
    };

    [Theory]
    [MemberData(nameof(Resources))]
    public void An_import_picks_the_timeout_unless_a_second_copy_corrupts_data(Resource resource, bool holdsData)
    {
        var group = new Group { Name = "g", Resources = [resource] };

        Assert.Equal(holdsData ? null : TakeoverPolicy.Timeout, GroupTakeover.ForImport(Pair, group));
        Assert.Equal(holdsData ? resource : null, GroupTakeover.MustChoose(Pair, group));
    }

    [Fact]
    public void An_import_keeps_the_default_with_fencing_without_the_accepted_risk_and_for_addresses()
    {
        var group = new Group { Name = "g", Resources = [Apache] };
        var fenced = Pair with { FenceDevices = [new FenceDevice { Name = "f", Agent = "fence_apc" }] };

        Assert.Null(GroupTakeover.ForImport(fenced, group));
        Assert.Null(GroupTakeover.MustChoose(fenced, Store));
        Assert.Null(GroupTakeover.ForImport(Pair with { Quorum = new Quorum() }, group));
        Assert.Null(GroupTakeover.ForImport(Pair, Samples.Pair.Groups[0]));
    }

    [Theory]
    [MemberData(nameof(Broken))]
    public void A_broken_rule_is_found(string code, Group[] groups) => Assert.Contains(code, Codes(Pair with { Groups = groups }));

    [Fact]
    public void A_primary_beside_its_clone_is_sound() => Assert.Equal(["waits-for-fencing"], Codes(Pair with { Groups = [Disks, Store] }));

    [Fact]
    public void A_timeout_needs_no_fencing_but_a_node_that_stops_without_quorum()
    {
        var topology = Pair with { Groups = [new Group { Name = "g", Resources = [Apache], Takeover = TakeoverPolicy.Timeout }] };

        Assert.Empty(Codes(topology));
        Assert.Contains("timeout-without-stop", Codes(topology with { Quorum = Pair.Quorum with { NoQuorum = NoQuorumPolicy.Freeze } }));
    }

    [Fact]
    public void A_group_ends_before_its_first_disabled_resource()
    {
        var group = new Group { Name = "g", Resources = [Mount("nfs"), Apache with { Disabled = true }, Primary] };

        Assert.Equal(["mount"], EnabledResources.Of(group).Resources.Select(r => r.Name));
        Assert.True(EnabledResources.Of(group with { Resources = [.. group.Resources.Skip(1)] }).Disabled);
        Assert.Same(Pair, EnabledResources.Of(Pair));
    }

    private static List<string> Codes(ClusterTopology topology) => [.. TopologyRules.Check(topology).Select(p => p.Code)];

    private static FilesystemResource Mount(string type) => new() { Name = "mount", Device = "x", Directory = "/srv", FsType = type };

    private static Dictionary<string, string> Parameter(string name, string value) => new(StringComparer.Ordinal) { [name] = value };
}
