namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>A second cluster, for a story that needs other machines than a seed has declared.</summary>
internal sealed partial class Stage
{
    private readonly TextWriter? _trace;
    private Stage? _elsewhere;

    public void DeclareElsewhere(string declarations) =>
        _elsewhere = new Stage(Declarations.Of(declarations), _log, _trace, Cluster.LogPackets);

    /// <param name="say">False: nobody knows the sentence.</param>
    public void Elsewhere(Func<Stage, bool> say)
    {
        if (_elsewhere is null || !say(_elsewhere))
            throw new FormatException("no other cluster knows this sentence");
        Cluster.Trace.Add((long)_elsewhere.Cluster.Trace.Hash);
    }
}
