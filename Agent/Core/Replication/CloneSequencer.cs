using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>
/// Takes each coordinated clone through its steps, and times their waits. The steps are in the attribute table, so the next coordinator
/// continues them. They only delay actions: the groups' orders decide who may be primary.
/// </summary>
internal sealed class CloneSequencer(StepContext context, Func<string, CloneForecast> forecastOf)
{
    /// <summary>How long an action waits for the expected ones that belong before it or beside it.</summary>
    private static readonly TimeSpan Gathering = TimeSpan.FromSeconds(1);

    /// <summary>In one write. No state of a copy may keep the loop's thread here.</summary>
    private const int MostStages = 32;

    private readonly Dictionary<string, (ulong Step, Instant Since)> _waits = new(StringComparer.Ordinal);

    /// <param name="id">For the steps that begin now.</param>
    public AttributeTable Advance(AttributeTable table, ulong id, out Instant wakeAt)
    {
        wakeAt = Instant.Never;
        foreach (var clone in table.Values.Where(value => value.Key.NamesClone).Select(v => v.Key.Name).Distinct(StringComparer.Ordinal))
        {
            var (forecast, step) = (forecastOf(clone), CloneStep.In(table, clone));
            var rules = new CloneTransition(table, clone, forecast);
            var since = _waits.Remove(clone, out var wait) && wait.Step == step.Id ? wait.Since : context.Now;
            for (var i = 0; i < MostStages && rules.Next(step, isLate: Deadline() <= context.Now) is { } next; i++)
                (step, since) = (next with { Id = id }, context.Now);
            if (rules.Next(step, isLate: true) is not null)
                (_waits[clone], wakeAt) = ((step.Id, since), Instant.Min(wakeAt, Deadline()));
            table = table.With(step.ToValue(clone));

            Instant Deadline() => since + (step.Stage == StepStage.Idle ? Gathering : forecast.NotifyTimeout);
        }

        return table;
    }
}
