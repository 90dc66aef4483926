namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>
/// Faults at random moments: at times close on each other's heels, at times with room to recover. Each storm leaves some kinds out altogether
/// (swarm testing): what is frequent would hide what is rare.
/// </summary>
internal sealed partial class Storm
{
    private readonly Tale _tale;
    private readonly Prng _random;
    private readonly ClusterDraw _cluster;
    private readonly List<Action> _kinds = [];

    public Storm(Tale tale, Prng random, ClusterDraw cluster)
    {
        (_tale, _random, _cluster) = (tale, random, cluster);
        Action[] always = [PowerLoss, Kill, StopAgent, Replace, Standby, Move, Slowness, Revise, SwapResources, Ping, Fail, Restart, Maintain];
        // Where two halves may run, exclusive is what a whole network leaves so.
        Action[] cutting = [CutOneWay, CutPair, CutPath, Isolate, CrossOver, Deafen, Split, Bridge, Heal, Flap, Foul, LoseDisk, RestoreDisk,
            RotateKey, ChangeVotes, ChangeNodes, ChangePolicy, Freeze, FreezeInCall];
        Action[] fencing = [FenceTrouble, FenceByHand];
        AddSome([.. always, Append, Condition, Unmanage, DisableResource]);
        if (random.OneIn(2))
            AddSome([.. HostFaults, RefuseRenewal]);
        if (cluster.HasPool)
            AddSome([MovePool, MovePool]);
        if (!cluster.NeedsAll)
            AddSome([Rename]);
        if (cluster.HasServices)
            AddSome([StopTrouble, EmptyStart]);
        if (cluster.Copies > 0)
            AddSome([CutReplication, CutReplication, CutReplication, PowerLoss, DiskFails, .. DataFaults]);
        else if (cluster.HasPrimary)
            AddSome([Score, DiskFails]);
        if (cluster.HasWatchdogs)
            AddSome([SitePowerLoss, SitePowerLoss, ChangeWatchdog]);
        else if (random.OneIn(4))
            AddSome([SitePowerLoss]);
        if (cluster.AllFenced)
            AddSome(fencing);
        if (cluster.Exclusive || cluster.BearsSplits)
            AddSome([.. cutting, ReloadAndFreeze]);
        if (cluster.IsPair)
            AddSome([PullCables, PullCables, PullCables]);
        if (cluster.HasBadEdits)
            AddSome([AppendBroken, AppendBroken, RemoveLast, EditUnmanaged]);
        if (cluster.Fast)
            _kinds.RemoveAll(new Action[] { Kill, StopAgent, Replace, Freeze, FreezeInCall, ReloadAndFreeze }.Contains);
        if (cluster.Copies > 0)
            _kinds.Remove(ChangePolicy);
        if (_kinds.Contains(Foul))
            Foul();
    }

    private string Anyone => _random.Pick(_cluster.Nodes);

    private (string Name, string Resources) AnyGroup => _random.Pick(_cluster.Groups);

    public void Rage(int faults)
    {
        for (var i = 0; i < faults && _kinds.Count > 0; i++)
        {
            _random.Pick(_kinds)();
            _tale.Wait(_random.Below(_random.OneIn(3) ? _cluster.Deadtime * 6 : _cluster.Deadtime / 2));
        }
    }

    private void AddSome(Action[] kinds)
    {
        foreach (var kind in kinds)
        {
            if (!_random.OneIn(3))
                _kinds.Add(kind);
        }
    }

    /// <summary>Up to so many tenths of the deadtime.</summary>
    private long UpTo(int tenths) => _random.Below((_cluster.Deadtime * tenths / 10) + 1);
}
