using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.WhatIf;

/// <summary>Keeps each cluster's failover readiness until something changes that it depends on. Runs one check at a time.</summary>
public sealed class ReadinessService : IDisposable
{
    private readonly SemaphoreSlim _checking = new(1, 1);
    private readonly ConditionalWeakTable<LiveCluster, Result> _results = [];

    public void Dispose() => _checking.Dispose();

    /// <summary>The readiness of the cluster as it stands now. A new result also goes into its status.</summary>
    public async Task<FailoverReadiness> OfAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        return Current(cluster, Inputs(cluster)) ?? await AloneAsync(() =>
        {
            var status = cluster.Snapshots.Now;
            var inputs = ReadinessInputs.Of(status, status.Topology);
            if (Current(cluster, inputs) is { } meanwhile)
                return meanwhile;
            var readiness = ReadinessCheck.Of(status, status.Topology, ReadinessCheck.MostSteps, cancellationToken);
            _results.AddOrUpdate(cluster, new(inputs, readiness));
            cluster.Assessed(readiness);
            return readiness;
        }, cancellationToken);
    }

    internal static int Inputs(LiveCluster cluster)
    {
        var status = cluster.Snapshots.Now;
        return ReadinessInputs.Of(status, status.Topology);
    }

    /// <summary>Null: there is no result for these inputs.</summary>
    internal FailoverReadiness? Current(LiveCluster cluster, int inputs) =>
        _results.TryGetValue(cluster, out var known) && known.Inputs == inputs ? known.Readiness : null;

    private async Task<FailoverReadiness> AloneAsync(Func<FailoverReadiness> check, CancellationToken cancellationToken)
    {
        await _checking.WaitAsync(cancellationToken);
        try
        {
            return await Task.Run(check, cancellationToken);
        }
        finally
        {
            _checking.Release();
        }
    }

    private sealed record Result(int Inputs, FailoverReadiness Readiness);
}
