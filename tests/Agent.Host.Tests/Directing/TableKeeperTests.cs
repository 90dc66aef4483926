using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>The table against what is wanted, others' hands and refusals; the lab has the kernel's own.</summary>
public sealed class TableKeeperTests : IDisposable
{
    private static readonly IpvsServiceKey Web = new(IpvsProtocol.Tcp, IPAddress.Parse("192.0.2.1"), 80, 0, Ipv6: false);
    private static readonly IpvsServiceKey Foreign = Web with { Port = 25 };

    private readonly StubbornIpvs _ipvs = new();
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"cptk-{Guid.NewGuid():N}");
    private Instant _now = new(0);

    [Fact]
    public void Only_differences_are_written_and_foreign_services_stay()
    {
        _ipvs.Apply([new AddService(Service(Foreign))]);
        var keeper = Keeper();
        Assert.Empty(keeper.Want(new IpvsTable([Entry(1, 2)])));
        Assert.Empty(keeper.Want(Entry(2, 3)));
        Assert.Equal(["192.0.2.12:80", "192.0.2.13:80"], Servers());
        keeper.Want(IpvsTable.Empty);
        Assert.Equal([Foreign], _ipvs.Read().Table.Services.Select(s => s.Service.Key));
    }

    [Theory]
    [InlineData(TableDrift.Repair, 1u, "192.0.2.1:80, server 192.0.2.11:80: weight is 5, expected 1")]
    [InlineData(TableDrift.Ignore, 5u, "192.0.2.1:80, server 192.0.2.11:80: weight is 5, expected 1")]
    [InlineData(TableDrift.Adopt, 5u, null)]
    public void Others_changes_meet_the_policy_also_after_a_restart(TableDrift policy, uint weight, string? shown)
    {
        var keeper = Keeper();
        keeper.Want(new IpvsTable([Entry(1)]));
        keeper.Remember();
        _ipvs.Apply([new EditDestination(Web, Server(1) with { Weight = 5 })]);
        foreach (var life in (TableKeeper[])[keeper, Keeper()])
        {
            life.Want(new IpvsTable([Entry(1)]));
            var findings = life.Look(_ => policy);
            Assert.Equal(weight, _ipvs.Read().Table.Services[0].Destinations[0].Weight);
            if (policy != TableDrift.Repair || life == keeper)
                Assert.Equal(shown is null ? [] : [shown], findings.Drift.Select(d => d.ToString()));
        }
    }

    [Fact]
    public void A_service_undeclared_while_the_agent_was_away_is_still_ours()
    {
        var before = Keeper();
        before.Want(new IpvsTable([Entry(1)]));
        before.Remember();
        Keeper().Want(IpvsTable.Empty);
        Assert.Empty(_ipvs.Read().Table.Services);
    }

    [Fact]
    public void An_empty_table_after_a_reboot_is_no_drift()
    {
        var before = Keeper();
        before.Want(new IpvsTable([Entry(1)]));
        before.Remember();
        _ipvs.Flush();
        var after = Keeper();
        after.Want(new IpvsTable([Entry(1)]));
        Assert.Empty(after.Look(_ => TableDrift.Ignore).Drift);
        Assert.Equal(["192.0.2.11:80"], Servers());
    }

    [Fact]
    public void A_refusal_is_told_once_and_tried_again_ever_more_rarely()
    {
        var keeper = Keeper();
        var refused = keeper.Want(new IpvsTable([new IpvsServiceEntry(Service(Web) with { Scheduler = "nosuch" }, [Server(1)])]));
        Assert.Equal("add service tcp 192.0.2.1:80", Assert.Single(refused).Reason.Asked);
        Assert.Single(keeper.RefusedOf(Web));
        for (var second = 1; second <= 60; second++)
        {
            _now += TimeSpan.FromSeconds(1);
            var waited = keeper.RefusedOf(Web);
            var findings = keeper.Look(_ => TableDrift.Repair);
            Assert.Empty(findings.Refused);
            Assert.Empty(findings.Drift);
            Assert.Equal(waited, keeper.RefusedOf(Web));
        }

        keeper.Want(new IpvsTable([Entry(1)]));
        Assert.Empty(keeper.RefusedOf(Web));
        Assert.Equal(["192.0.2.11:80"], Servers());
    }

    /// <summary>EPERM, ENOENT (a module is missing), EBUSY, ENOSPC.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(16)]
    [InlineData(28)]
    public void What_is_refused_half_way_leaves_the_rest_applied_and_comes_later(int errno)
    {
        _ipvs.Refuses = o => o is AddDestination { Destination.Key.Address: var a } && a.Equals(Server(2).Key.Address) ? errno : 0;
        var keeper = Keeper();
        Assert.Equal(errno, Assert.Single(keeper.Want(new IpvsTable([Entry(1, 2, 3)]))).Reason.Errno);
        Assert.Equal(["192.0.2.11:80", "192.0.2.13:80"], Servers());
        Assert.Single(keeper.RefusedOf(Web));
        _ipvs.Refuses = _ => 0;
        Assert.Empty(keeper.Look(_ => TableDrift.Ignore).Drift); // too early to ask again
        Assert.Equal(2, Servers().Count());
        _now += TimeSpan.FromSeconds(4);
        keeper.Look(_ => TableDrift.Ignore);
        Assert.Equal(3, Servers().Count());
        Assert.Empty(keeper.RefusedOf(Web));
    }

    [Fact]
    public void A_refusal_ends_when_somebody_else_does_what_was_refused()
    {
        _ipvs.Refuses = o => o is AddDestination ? 28 : 0;
        var keeper = Keeper();
        keeper.Want(new IpvsTable([Entry(1)]));
        _ipvs.Refuses = _ => 0;
        _ipvs.Apply([new AddDestination(Web, Server(1))]);
        keeper.Look(_ => TableDrift.Repair);
        Assert.Empty(keeper.RefusedOf(Web));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_service_that_could_not_be_deleted_is_still_ours(bool restart)
    {
        var keeper = Keeper();
        keeper.Want(new IpvsTable([Entry(1)]));
        _ipvs.Refuses = o => o is DeleteService ? 16 : 0;
        Assert.Single(keeper.Want(IpvsTable.Empty));
        keeper.Remember();
        _ipvs.Refuses = _ => 0;
        _now += TimeSpan.FromSeconds(4);
        if (restart)
            (keeper = Keeper()).Want(IpvsTable.Empty);
        Assert.Empty(keeper.Look(_ => TableDrift.Repair).Drift);
        Assert.Empty(_ipvs.Read().Table.Services);
    }

    [Fact]
    public void A_change_without_an_answer_is_made_later_whatever_becomes_of_others_changes()
    {
        var keeper = Keeper();
        keeper.Want(new IpvsTable([Entry(1)]));
        _ipvs.Silent = true;
        Assert.Contains("did not answer", Assert.Single(keeper.Want(Entry(1, 2))).Reason.Message, StringComparison.Ordinal);
        _ipvs.Silent = false;
        _now += TimeSpan.FromSeconds(4);
        Assert.Empty(keeper.Look(_ => TableDrift.Ignore).Drift);
        Assert.Equal(["192.0.2.11:80", "192.0.2.12:80"], Servers());
    }

    public void Dispose() => File.Delete(_file);

    private TableKeeper Keeper() => new(_ipvs, new TableMemory(_file), () => _now);

    private IEnumerable<string> Servers() => _ipvs.Read().Table.Services.Single(s => s.Service.Key == Web).Destinations.Select(d => IpvsCompiler.Endpoint(d.Key));

    private static IpvsService Service(IpvsServiceKey key) => new() { Key = key, Scheduler = "rr" };

    private static IpvsDestination Server(int number) => new() { Key = new IpvsDestinationKey(new IPAddress([192, 0, 2, (byte)(10 + number)]), 80), Forwarding = IpvsForwarding.Route };

    private static IpvsServiceEntry Entry(params int[] servers) => new(Service(Web), [.. servers.Select(Server)]);
}
