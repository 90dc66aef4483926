using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Runs the observers' checks of a group on the node that has the group, when a monitor there gets no answer.</summary>
internal sealed class OwnVips(string node, Func<ClusterTopology?> topology, TimeProvider time)
{
    /// <summary>Only an answer in the service's own protocol counts. The kernel completes the connections of a server that hangs.</summary>
    public bool Answer(string group, CancellationToken cancellation)
    {
        if (topology() is not { } declared)
            return false;
        var completed = DefaultClientChecks.Add(declared);
        var checks = completed.Groups.Where(one => one.Name == group).SelectMany(one => ClientCheck.Of(completed, one));
        if (checks.FirstOrDefault(check => check is { Service: null, Check.Type: CheckType.Negotiate }) is not { } own)
            return false;
        if (new RunningCheck(own, isDeclared: true, completed, node) is not { Obstacle: null, Target: var target })
            return false;
        try
        {
            return CheckRunner.RunAsync(target, negotiate: true, time, cancellation).GetAwaiter().GetResult().Ok;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
