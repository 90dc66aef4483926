using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Applies a revision to this node's groups. Resources that it appends to a group or takes off its end affect no others,
/// and neither do VIPs at any position.
/// </summary>
internal sealed class GroupRevisions(
    ClusterConfig cluster, LocalGroups groups, GroupControl control, GroupFailures failures, GroupProbes probes,
    GroupEligibility eligibility)
{
    /// <summary>Drops or stops the groups that are no longer declared, and applies changed resources to the others.</summary>
    public void Apply()
    {
        groups.InvalidateConflicts();
        failures.EndCorrectedStandby();
        foreach (var declared in cluster.Topology.Groups)
        {
            var group = groups.Get(declared.Name);
            if (IsCorrected(group, declared))
                failures.Cleanup(group.Name);
            probes.Configure(group, declared);
            (group.Declared, group.Conditions) = (declared, eligibility.Of(declared.Name));
            group.Failures.Threshold = Backoff.Threshold(declared);
        }

        foreach (var group in groups.All)
        {
            if (group.Idle)
                groups.RemoveIfUndeclared(group);
            else
                Follow(group);
        }
    }

    /// <summary>Brings a group that is not idle in line with its declaration, and touches as few resources as it can.</summary>
    public void Follow(LocalGroup group)
    {
        group.DeferredEdit = null;
        if (cluster.Group(group.Name) is not { } declared)
        {
            control.Stop(group, StopReason.Revision);
            return;
        }

        var (common, held) = (CommonStart(group, declared), group.KeptCount);
        group.TakeExclusivity([.. declared.Resources.Take(common)]);
        if (common == held && group.Phase is GroupPhase.Running)
            group.SetSpan(null);
        var runs = group.IsLive || group.Phase is GroupPhase.AwaitingMigration
            || (group.Phase is GroupPhase.LeftRunning && MayDefer(group));
        if (common == held && (common == declared.Resources.Count || (runs && common > 0)))
            return;
        if (group.Hold is not null)
            control.Stop(group, StopReason.Revision);
        else if (common > held)
            control.Resize(group, common); // what was leaving is declared again
        else if (runs && MayDefer(group))
            group.DeferredEdit = new(common, [.. group.Resources.Skip(common).Select(resource => AsPrevious(resource, declared))]);
        else if (runs && MayTrim(group, declared, common))
            Trim(group, common);
        else if (runs && EditOfVips(group, declared) is { } edit)
            EditVips(group, edit);
        else
            control.Stop(group, StopReason.Revision);
    }

    private static PreviousResource AsPrevious(Resource resource, Group declared) => new(resource.Name, (resource as IpResource)?.Address)
    {
        IsDirector = resource is DirectorResource,
        DeclaredAs = declared.Resources.FirstOrDefault(now => RevisionHistory.SameRun([resource with { Name = now.Name }], [now]))?.Name,
    };

    /// <summary>The declaration of the failed resource has changed, so its failures no longer apply.</summary>
    private static bool IsCorrected(LocalGroup group, Group declared)
    {
        return group is { Failures: { Count: > 0, FenceMe: false }, State: not GroupState.Blocked, Declared: { } before }
            && !RevisionHistory.SameDeclarations(Failed(before), Failed(declared));

        IEnumerable<Resource> Failed(Group of) =>
            of.Resources.Where(resource => group.Failures.Resource is null || resource.Name == group.Failures.Resource);
    }

    /// <summary>
    /// How many of the held resources the declaration begins with. After a failed append any difference counts for those that do not run,
    /// because a longer timeout may be the correction.
    /// </summary>
    private static int CommonStart(LocalGroup group, Group declared) => ReferenceEquals(group.Resources, declared.Resources)
        ? group.Resources.Count
        : group.Resources.Zip(declared.Resources).TakeWhile((pair, i) => group.Established is (var count, not null) && i >= count
            ? RevisionHistory.SameDeclarations([pair.First], [pair.Second])
            : RevisionHistory.SameRun([pair.First], [pair.Second])).Count();

    /// <summary>
    /// Nothing would start an unmanaged group again, so it is not stopped for an edit, unless another group now declares one of its
    /// resources. The coordinator relies on that exception (<c>MemberReports.HeldBy</c>).
    /// </summary>
    private bool MayDefer(LocalGroup group)
    {
        if (!groups.IsUnmanaged(group) || group.Migration.State != MigrationState.None)
            return false;
        var held = new HeldIdentities(cluster);
        held.Add(group.Name, group.Span ?? group.Resources);
        return !cluster.Topology.Groups.Any(other => other.Name != group.Name && held.Conflict(other));
    }

    /// <summary>The declaration has only lost resources at its end, or differs only in those that have not run.</summary>
    private bool MayTrim(LocalGroup group, Group declared, int common)
    {
        var established = group.Established.Count;
        if (common == 0 || (common < declared.Resources.Count && (established == 0 || common < established)))
            return false;
        if (group.Phase is GroupPhase.Blocked { Part: not BlockedPart.End }
            && (group.Failures.FenceMe || group.Resources.Skip(common).All(resource => resource.Name != group.Failures.Resource)))
            return false; // the cause of the block stays
        var leaving = group.Resources.Take(established > 0 ? established : group.Resources.Count).Skip(common);
        return !groups.IsNeeded(group) || leaving.All(resource => resource.EndsWithLease); // the groups above may use what goes
    }

    private VipEdit? EditOfVips(LocalGroup group, Group declared)
    {
        if (group.Migration.State != MigrationState.None || group.Phase is GroupPhase.Blocked { Part: not BlockedPart.End })
            return null;
        List<Resource> running = [.. group.Resources.Take(group.Established.Count)];
        if (VipEdit.Of(running, declared.Resources) is not { } edit)
            return null;
        var leaving = running.Except(edit.Staying.Select(position => running[position]));
        return !groups.IsNeeded(group) || leaving.All(resource => resource.EndsWithLease) ? edit : null;
    }

    /// <summary>Takes one step. The end of a change leads here again, and an order starts what is missing.</summary>
    private void EditVips(LocalGroup group, VipEdit edit)
    {
        if (group.Phase is not GroupPhase.Running)
            return;
        var isArranged = edit.Staying.SequenceEqual(Enumerable.Range(0, group.Resources.Count));
        if (isArranged)
            group.SetSpan(edit.Span);
        else if (!RetriesAsDeclared(group))
            control.Edit(group, edit);
    }

    /// <summary>An inserted VIP has failed to start, and no revision has changed the group since.</summary>
    private static bool RetriesAsDeclared(LocalGroup group) => group is { Established.FailedAppend: not null, Span: { } span }
        && RevisionHistory.SameDeclarations(span, group.Declared?.Resources ?? []);

    /// <summary>The resources that leave count as held until they have stopped.</summary>
    private void Trim(LocalGroup group, int count)
    {
        if (group.Phase is GroupPhase.Blocked { Part: not BlockedPart.End })
            group.Failures.Clear();
        control.Resize(group, count);
    }
}
