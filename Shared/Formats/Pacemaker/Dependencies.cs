using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Gives the units those of the wanted constraints that can hold together, and carries over their effect on scores.</summary>
internal sealed class Dependencies(Cib cib, List<Unit> units, IReadOnlyList<string> nodes)
{
    private int _links;

    /// <summary>Colocations come first, because they keep data where it belongs.</summary>
    public void Add(List<(Unit Dependent, Link Link)> wanted)
    {
        Add(wanted, link => link.Kind is ConstraintKind.With);
        units.ForEach(Gather);
        Add(wanted, link => link is { Kind: ConstraintKind.Apart, Other.IsClone: true });
        Add(wanted, link => link is { Kind: ConstraintKind.After, Optional: false });
        Add(wanted, link => link is { Kind: ConstraintKind.Apart, Other.IsClone: false });
        Add(wanted, link => link.Optional);
        var done = new HashSet<Unit>();
        var followers = units.SelectMany(u => u.Others(ConstraintKind.With).Select(other => (other, u))).ToLookup(p => p.other, p => p.u);
        units.ForEach(unit => Attract(unit, followers, done));
        foreach (var unit in units)
            unit.Links.FindAll(l => l.Kind is ConstraintKind.After && !IsFollower(unit, l.Other, ofClone: true))
                .ForEach(l => WarnOfOrder(unit, l));
    }

    private void Add(List<(Unit Dependent, Link Link)> wanted, Func<Link, bool> now)
    {
        foreach (var (dependent, link) in wanted.Where(w => now(w.Link)).TakeWhile(w => cib.Spend(w.Link.Source, 1 + (_links / 4))))
        {
            if (link.Kind is ConstraintKind.Apart)
                Apart(dependent, link);
            else if (link.Other.Reaches(dependent, l => l.Kind == link.Kind || (link.Optional && !IsDirect(link.Other, dependent))))
                link.Contradict();
            else
                Keep(dependent, Satisfiable(dependent, link));
        }
    }

    /// <summary>Here a mandatory order needs the copy on the same node. Where there can be none, the dependent never starts.</summary>
    private Link Satisfiable(Unit dependent, Link link)
    {
        if (link is not { Kind: ConstraintKind.After, Optional: false, Other: { IsClone: true, Disabled: false } other }
            || NeedsLocalCopy(dependent, link) || NodesOf(dependent) is not [_, ..] own || NodesOf(other) is not [_, ..] others
            || own.Intersect(others, StringComparer.Ordinal).Any())
            return link;
        link.Source.Warn($"{dependent.Name} shares no node with {other.Name}, so the order becomes optional: it also runs without it.");
        return link with { Optional = true };
    }

    /// <summary>The nodes that allow the unit and all that it needs beside it.</summary>
    private List<string> NodesOf(Unit unit)
    {
        var needed = unit.Reached(
            l => l.Kind is ConstraintKind.With || l is { Kind: ConstraintKind.After, Optional: false, Other.IsClone: true });
        return [.. nodes.Where(node => needed.All(one => one.Allows(node)))];
    }

    /// <summary>Pacemaker pairs the copies of each node, unless the order asks only for some number of them.</summary>
    private static bool NeedsLocalCopy(Unit unit, Link order) => unit.IsClone && IsInterleaved(unit)
        && order.Source.Children.Prepend(order.Source).All(part => CibValues.Boolean(part.Peek("require-all")) is not false)
        && CibValues.Number(order.Other.Members[0].Meta.Peek("clone-min")) is not > 0;

    private static bool IsDirect(Unit follower, Unit of) => follower.Others(ConstraintKind.With).Contains(of);

    /// <summary>
    /// Pacemaker brings together all that one resource must run with. The planner here would place them independently, and the resource
    /// would run only by chance. So they follow one another.
    /// </summary>
    private void Gather(Unit unit)
    {
        var leaders = unit.Links.FindAll(l => l is { Kind: ConstraintKind.With, Other.IsClone: false });
        if (unit.IsClone || leaders.Count == 0)
            return;
        foreach (var node in nodes.Where(n => unit.Allows(n) && unit.Others(ConstraintKind.With).Any(u => u.IsClone && !u.Allows(n))))
            unit.Scores[node] = -CibValues.Infinity;
        var anchor = (leaders.Find(l => l.Other.Resources[0] is PrimaryResource) ?? leaders[0]).Other;
        foreach (var link in leaders.TakeWhile(l => cib.Spend(l.Source, 1 + _links)))
        {
            if (IsFollower(link.Other, anchor, ofClone: true) || IsFollower(anchor, link.Other, ofClone: true))
                continue;
            Keep(link.Other, link with { Other = anchor });
            link.Source.Warn($"{unit.Name} needs both on one node, so {link.Other.Name} now runs only where {anchor.Name} does.");
            Gather(link.Other);
        }
    }

    /// <summary>For an order between units that need not share a node.</summary>
    private void WarnOfOrder(Unit unit, Link link)
    {
        var other = link.Other;
        if (link.Optional && (unit.IsClone || other.IsClone || other.Resources[0] is PrimaryResource))
            link.Source.Warn($"Each node starts its clones by itself, so {unit.Name} may start before {other.Name}.");
        else if (unit.IsClone && IsInterleaved(unit) && other.Resources[0] is PrimaryResource)
            link.Source.Warn($"{unit.Name} runs on every allowed node, not only on that of {other.Name}. Add a colocation if it must.");
        else if (other.IsClone && !link.Optional && !NeedsLocalCopy(unit, link))
            link.Source.Warn($"{unit.Name} runs only on nodes where {other.Name} runs. For Pacemaker, a copy on any node was enough.");
        else if (!other.IsClone && !link.Optional && !unit.IsClone && unit.Stickiness > 0 && IsRanked(unit))
            link.Source.Warn($"When {other.Name} moves, {unit.Name} stops and restarts on its best node, whatever its stickiness.");
    }

    private bool IsRanked(Unit unit) => nodes.Select(node => unit.Scores.GetValueOrDefault(node, -1)).Distinct().Skip(1).Any();

    private static bool IsInterleaved(Unit clone) => clone.Members[0].Meta.Flag("interleave") is true;

    private void Keep(Unit dependent, Link link)
    {
        if (!dependent.Links.Exists(l => l.Kind == link.Kind && l.Other == link.Other))
            dependent.Links.Add(link);
        _links++;
        link.Source.Applied(link switch
        {
            { Kind: ConstraintKind.With } => (Sentence)$"{dependent.Name} runs with {link.Other.Name}.",
            { Kind: ConstraintKind.Apart } => $"{dependent.Name} runs apart from {link.Other.Name}.",
            { Optional: true } => $"{dependent.Name} starts after {link.Other.Name} when both start.",
            _ => $"{dependent.Name} runs only after {link.Other.Name} has started.",
        });
    }

    private void Apart(Unit dependent, Link link)
    {
        var other = link.Other;
        static bool With(Link l) => l.Kind is ConstraintKind.With;
        if (other.IsClone)
        {
            // Each copy of a clone starts by itself, so only a ban keeps the two apart.
            nodes.Where(n => other.Allows(n) && !other.Disabled).ToList().ForEach(node => dependent.Scores[node] = -CibValues.Infinity);
            link.Source.Warn($"{dependent.Name} is banned from all nodes that may run {other.Name}, even while that is stopped there.");
        }
        else if (dependent.IsClone || dependent.Reaches(other, With) || other.Reaches(dependent, With))
            link.Contradict();
        else if (other.Others(ConstraintKind.Apart).Contains(dependent))
            link.Source.Warn($"If only one node is left for both, {other.Name} gives way to {dependent.Name}.");
        else if (!other.Reaches(dependent, _ => true))
        {
            Keep(dependent, link);
            if (dependent.Stickiness != 0 || IsRanked(dependent))
                link.Source.Warn($"{other.Name} is placed first. It no longer avoids the nodes that {dependent.Name} prefers or runs on.");
        }
        else if (!dependent.Reaches(other, _ => true))
        {
            Keep(other, link with { Other = dependent });
            link.Source.Warn($"If only one node is left for both, {other.Name} gives way to {dependent.Name}.");
        }
        else
            link.Contradict();
    }

    /// <summary>
    /// Pacemaker adds the scores and the stickiness of a resource to those of the one it runs with. The planner here looks only at whether
    /// the direct followers can come along.
    /// </summary>
    private void Attract(Unit unit, ILookup<Unit, Unit> followers, HashSet<Unit> done)
    {
        if (unit.IsClone || !done.Add(unit))
            return;
        foreach (var follower in followers[unit])
        {
            Attract(follower, followers, done);
            var source = follower.Links.Find(l => l.Kind is ConstraintKind.With && l.Other == unit)!.Source;
            if (IsRanked(follower) && (follower.IsClone || (unit.Resources[0] is PrimaryResource && IsRanked(unit))))
                source.Warn($"The scores of {follower.Name} and {unit.Name} combine differently here. Check which node is preferred.");
            if (follower.IsClone)
                continue;
            if (!follower.Disabled)
                unit.Stickiness = CibValues.Add(unit.Stickiness, follower.Stickiness);
            foreach (var node in nodes.Where(n => unit.Allows(n) && follower.Allows(n) && follower.Scores[n] > 0))
            {
                unit.Scores[node] = CibValues.Add(unit.Scores[node], follower.Scores[node]);
                source.Translated($"The preferences of {follower.Name} are added to those of {unit.Name}.");
            }

            if (follower.Scores.Values.Concat(unit.Scores.Values).Any(score => score is < 0 and > -CibValues.Infinity))
                source.Warn($"A negative score bans the node here. Pacemaker offset it with the scores of colocated resources.");
        }

        var limited = units.FindAll(u => u != unit && nodes.Any(n => unit.Allows(n) && !u.Allows(n)) && IsFollower(u, unit));
        foreach (var follower in limited.Where(f => limited.Count > 1 || f.Disabled || !followers[unit].Contains(f)))
        {
            follower.Links.Find(l => l.Kind is ConstraintKind.With)!.Source.Warn(
                $"{unit.Name} may be placed on a node where {follower.Name} cannot run. Give both the same bans.");
        }
    }

    private bool IsFollower(Unit follower, Unit of, bool ofClone = false) => cib.Spend(follower.Element, 1 + follower.Links.Count)
        && follower.Reaches(of, l => l.Kind is ConstraintKind.With && (ofClone || !l.Other.IsClone));
}
