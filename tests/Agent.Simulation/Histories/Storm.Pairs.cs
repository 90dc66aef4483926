namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What must not give a pair two owners, although each of its nodes is a quorum.</summary>
internal sealed partial class Storm
{
    /// <summary>A node dies and is removed. It boots again with its old revision, and at last is added again.</summary>
    public void RemoveAbsentNode()
    {
        var gone = _cluster.Voteless.SingleOrDefault() ?? Anyone; // the other needs a vote of its own
        var peer = _cluster.Nodes.Single(node => node != gone);
        var settles = _cluster.Initdead + (_cluster.LongestDeadtime * 3);
        _tale.Say($"power off {gone}");
        // Fencing may have booted it meanwhile.
        Then(UpTo(40), $"power off {gone}", $"revise on {peer} alone: remove {gone}");
        _tale.Wait(settles);
        if (_random.OneIn(3))
            Then(0, "the portal adds a key", "the portal has the new key used", "the portal retires the old keys");
        _tale.Say($"the keys reach {peer}");
        if (_random.OneIn(2))
            Then(0, $"power off {peer}", $"power on {peer}");
        Then(UpTo(40), $"power on {gone}");
        Then(settles, $"expect {gone} serves nothing");
        if (_random.OneIn(2))
        {
            Then(0, $"power off {gone}", $"cut {gone} from {peer}", $"power on {gone}");
            Then(settles, $"expect {gone} serves nothing", "heal the network");
        }

        Then(_cluster.Deadtime, $"the keys reach {gone}");
        _tale.Wait(_cluster.Deadtime);
        Publish($"add {gone}");
        _tale.WaitForAll();
    }

    private void Then(long wait, params string[] sentences)
    {
        _tale.Wait(wait);
        Array.ForEach(sentences, _tale.Say);
    }

    /// <summary>The switch forwards a while after the carrier is back. An agent that starts meanwhile listens only for initdead.</summary>
    private void PullCables()
    {
        var (node, back) = (Anyone, UpTo(_random.OneIn(2) ? 15 : 150));
        _tale.Say($"the cables of {node} are pulled, unless it would keep a group");
        _tale.Later(back, $"the cables of {node} are back, and forward after {_random.Below(_cluster.Initdead / 2)} ms");
    }
}
