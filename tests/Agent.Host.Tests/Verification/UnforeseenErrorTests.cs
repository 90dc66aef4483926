using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>An error that escaped from one of these threads would end the process.</summary>
public sealed class UnforeseenErrorTests
{
    [Fact]
    public void An_error_in_the_diagnosis_yields_nothing_and_the_next_round_runs()
    {
        var rounds = 0;
        var inputs = 0;
        using var board = new ReportBoard();
        using var groups = new UnservedGroups(relay: null!, Fail, board, _ => inputs++, NullLogger.Instance);
        groups.Follow(Examples.Read("haproxy-pair"));
        Wait.Until(() => Volatile.Read(ref rounds) >= 2);
        Assert.Equal(0, inputs);

        NodeReport Fail()
        {
            Interlocked.Increment(ref rounds);
            throw new KeyNotFoundException();
        }
    }

    [Fact]
    public void An_error_in_an_offloaded_call_becomes_its_result()
    {
        using var thread = new RoutineThread("test");
        var result = thread.Wait(() => thread.Offload<string>(() => throw new FormatException("garbled"), why => why), unfinished: "");
        Assert.Equal("garbled", result);
    }
}
