using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>A start where the previous agent's record of what it started is missing or out of date.</summary>
[Collection("mounts")]
public sealed class LeftOverRecordTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly ProgramRunner _runner;

    public LeftOverRecordTests() =>
        _runner = new ProgramRunner(_kernel, "a", () => 2, () => { }, TimeProvider.System) { Started = new(_folder["started"]) };

    [RootFact]
    public void A_mount_of_a_group_that_may_not_run_here_is_stopped_only_after_an_agent_without_records()
    {
        var directory = Directory.CreateDirectory(_folder["data"]).FullName;
        var data = new FilesystemResource { Name = "data", Device = "data", Directory = directory, FsType = "tmpfs" };
        var group = new Group { Name = "g", Resources = [data], PreferredOnly = true, Preferences = [new NodePreference("b", 100)] };
        Assert.True(Succeeds("mount", "-t", "tmpfs", "data", directory));
        try
        {
            Settle(group, unrecorded: false);
            Assert.True(Succeeds("mountpoint", directory));
            Settle(group, unrecorded: true);
            Assert.False(Succeeds("mountpoint", directory));
        }
        finally
        {
            Succeeds("umount", directory);
        }
    }

    [Fact]
    public void A_corrected_stop_command_replaces_the_recorded_one()
    {
        var wrong = new CommandResource { Name = "job", Start = ["true"], Stop = ["false"] };
        _runner.Started!.Add("g", wrong);
        Settle(new Group { Name = "g", Resources = [wrong with { Stop = ["touch", _folder["stopped"]] }] }, unrecorded: false);
        Assert.True(File.Exists(_folder["stopped"]));
        Assert.Empty(_runner.Started.Read());
    }

    public void Dispose()
    {
        _runner.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private static bool Succeeds(params string[] command) => ProgramRun.Run(new ProgramCall(command), TimeSpan.FromMinutes(1)).Ok;

    private void Settle(Group group, bool unrecorded)
    {
        var topology = new ClusterTopology { Name = "c", Nodes = [new Node { Name = "a" }, new Node { Name = "b" }], Groups = [group] };
        using var leftOvers = new LeftOverPrograms(_runner, "a", keep: true, NullLogger<LeftOverPrograms>.Instance)
        {
            Unrecorded = unrecorded,
        };
        Wait.Until(() => leftOvers.Settled(topology, () => { }));
    }
}
