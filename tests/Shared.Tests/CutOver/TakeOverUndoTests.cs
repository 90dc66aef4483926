using System.Collections.Concurrent;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>What a take-over undoes when the step adopt fails on the node b.</summary>
public sealed class TakeOverUndoTests
{
    private readonly ConcurrentQueue<string> _steps = new();

    [Fact]
    public async Task An_observing_owner_is_handed_back()
    {
        var failure = await FailAsync(new CutOverReport { Observing = true, Groups = ["web"] });
        Assert.True(failure.HandedBack, failure.Message);
        Assert.Equal(["release a", "restore a", "resume a"], _steps.Where(s => s.EndsWith('a')).TakeLast(3), StringComparer.Ordinal);
    }

    [Fact]
    public async Task An_owner_that_never_had_a_predecessor_stays_in_the_cluster()
    {
        var failure = await FailAsync(new CutOverReport { Groups = ["web"] });
        Assert.Equal((false, "b: The disk is full."), (failure.HandedBack, failure.Message));
        Assert.DoesNotContain("release a", _steps, StringComparer.Ordinal);
    }

    private Task<CutOverException> FailAsync(CutOverReport owner)
    {
        var topology = new ClusterTopology
        {
            Name = "c",
            Nodes = [new Node { Name = "a" }, new Node { Name = "b" }],
            Groups = [new Group { Name = "web" }],
        };
        var nodes = new CutOverNodes((node, command) =>
        {
            if (command.Step != CutOverStep.Inspect)
                _steps.Enqueue($"{command.Step} {node}");
            var answer = new CutOverAnswer(node == "a" ? owner : new CutOverReport { Observing = true }) { Revision = 1 };
            return Task.FromResult<CommandResult?>((node, command.Step) is ("b", CutOverStep.Adopt)
                ? new CommandResult(Ok: false, "The disk is full.")
                : new CommandResult(Ok: true) { CutOver = answer });
        }, TimeProvider.System, CancellationToken.None);
        return Assert.ThrowsAsync<CutOverException>(new TakeOver(topology, revision: 1, nodes).RunAsync);
    }
}
