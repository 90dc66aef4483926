using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>Tells when this observer's tests began and ceased to miss their answers. For the thread that runs them.</summary>
internal sealed class TestSignals(SignalLog log)
{
    /// <summary>By the VIPs that a router or a cloud delivers: the last move after which an answer was told.</summary>
    private readonly Dictionary<string, Instant> _confirmed = new(StringComparer.Ordinal);

    /// <summary>A group's first VIP and those with checks stand for the others, which take turns.</summary>
    public void Sample(IReadOnlyList<TestedVip> vips, Instant now)
    {
        var sampled = new HashSet<SignalKey>();
        foreach (var vip in vips.Where(one => one.Leads))
        {
            foreach (var (key, record) in TestsOf(vip).Where(test => test.Record is { Last: not null, Worked: true }))
            {
                if (sampled.Add(key))
                    Sample(key, record, vip);
            }

            foreach (var check in vip.Checks.Where(one => one is { Doubt: not null, Record.Worked: false }))
                sampled.Add(SampleDoubt(check, vip));
        }

        log.Retire(key => key.Signal == Signal.Answers && !sampled.Contains(key), now);
        log.Flush(now);
    }

    private IEnumerable<(SignalKey Key, TestRecord Record)> TestsOf(TestedVip vip)
    {
        var group = Subjects.Group(vip.Group);
        yield return (new(Signal.Answers, log.Node, group, "neighbour"), vip.Neighbour);
        yield return (new(Signal.Answers, log.Node, group, "echo"), vip.Echo);
        foreach (var check in vip.Checks)
        {
            var subject = check.Service is null ? group : Subjects.Service(check.Service);
            var kind = check.Wakes is null ? "port " : "path ";
            var part = FormattableString.Invariant($"{SignalKey.Check}{kind}{check.Target.Server.Port}");
            yield return (new(Signal.Answers, log.Node, subject, part), check.Record);
        }
    }

    /// <summary>Such a test begins after the fault. It tests the owner, and the group moves for it, so the fact is the group's.</summary>
    private SignalKey SampleDoubt(RunningCheck check, TestedVip vip)
    {
        var key = new SignalKey(Signal.Answers, log.Node, Subjects.Group(vip.Group), $"{SignalKey.Check}through owner {check.Service}");
        if (check.Record.HasMissed)
            log.Note(key, SignalValue.Bad, check.Doubt!.ServedAt, check.Record.Change.To);
        return key;
    }

    private void Sample(SignalKey key, TestRecord record, TestedVip vip)
    {
        if (record.HasMissed)
            log.Note(key, SignalValue.Bad, record.Change.From, record.Change.To);
        if (!record.WasAnswered)
            return;
        log.Note(key, SignalValue.Good, record.Change.From, record.Change.To);
        var isAfterMove = vip.Owner is not null && record.AskedAt >= vip.ChangedAt;
        if (vip.IsResolved || !isAfterMove || _confirmed.GetValueOrDefault(vip.Text) == vip.ChangedAt)
            return;
        _confirmed[vip.Text] = vip.ChangedAt;
        log.Witness(key, SignalValue.Good, SignalValue.Good, record.EndedAt, record.EndedAt);
    }
}
