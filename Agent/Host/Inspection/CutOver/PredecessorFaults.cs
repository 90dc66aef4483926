using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using static ClusterPortal.Agent.Host.Inspection.CutOver.PredecessorProcess;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Finds out why the predecessor would not take over on this host. For one thread.</summary>
internal sealed class PredecessorFaults
{
    private const int MostNamed = 5;

    /// <summary>keepalived logs each question.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromMinutes(1);

    /// <summary>A FAULT that has ended must not last long enough for an alert.</summary>
    private static readonly TimeSpan AskDuringFaultEvery = TimeSpan.FromSeconds(10);

    private string? _manager;
    private List<string> _faulty = [];
    private List<string> _standingBy = [];
    private Instant _askAt = Instant.Past;

    /// <summary>Null: no fault is known.</summary>
    /// <param name="standingBy">The groups whose VIPs this node does not have.</param>
    public Sentence? Find(List<Predecessor> predecessors, List<string> standingBy, Instant now)
    {
        // ldirectord and corosync move no VIP.
        var managers = predecessors.FindAll(one => one.Program is Keepalived or LinuxHa or Pacemaker);
        var running = managers.Find(one => one.Command is not null);
        _manager = (running ?? managers.FirstOrDefault())?.Program ?? _manager;
        if (running is not null)
            return running.Program == Keepalived ? FaultState(standingBy, now) : null;
        _askAt = Instant.Past;
        if (_manager is not null)
            return $"{_manager} does not run";
        return predecessors.Count == 0 ? (Sentence)$"the previous software does not run" : null;
    }

    /// <summary>A node that has just lost a group is asked at once, because a FAULT is the usual reason.</summary>
    private Sentence? FaultState(List<string> standingBy, Instant now)
    {
        if (now >= _askAt || !standingBy.SequenceEqual(_standingBy, StringComparer.Ordinal))
        {
            _faulty = standingBy.Count > 0 ? KeepalivedState.Faulty() : [];
            _standingBy = standingBy;
            _askAt = now + (_faulty.Count > 0 ? AskDuringFaultEvery : AskEvery);
        }

        var names = string.Join(", ", _faulty.Take(MostNamed));
        return _faulty.Count > 0 ? (Sentence)$"keepalived has {names} in the state FAULT" : null;
    }
}
