using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Decides what becomes of each primitive: a resource, a fence device, a node, or nothing.</summary>
internal sealed class ResourceImport(ImportContext context, Cib cib, ClusterOptions options, ResourceTree tree, Coordination coordination)
{
    private readonly UniqueNames _names = new();
    private readonly PrimitiveKinds _kinds = new(context);
    private readonly bool _hasOcfs2 = tree.Primitives.Exists(p => p.Agent.IsOcf("o2cb") || p.Parameters.Peek("fstype") is "ocfs2");
    private readonly bool _needsDlm = tree.Primitives.Exists(p => p.Agent.Type is "clvm" or "clvmd" or "lvmlockd" or "cmirrord"
        || p.Parameters.Peek("fstype") is "gfs2" or "gfs");

    /// <value>By their ids in the CIB.</value>
    public OrderedDictionary<string, FenceDevice> Devices { get; } = new(StringComparer.Ordinal);

    /// <summary>First, because locations and fence devices may name these nodes.</summary>
    public void ReadRemoteNodes(ClusterNodes nodes)
    {
        foreach (var primitive in tree.Primitives)
        {
            if (primitive.Agent.IsOcf("remote"))
            {
                nodes.AddRemote(primitive.Id, primitive.Parameters["server"], "remote", primitive.Element);
                primitive.Element.Ignore($"Not imported.");
            }
            else if (primitive.Meta.Pair("remote-node") is { } guest)
                nodes.AddRemote(guest.Value, primitive.Meta["remote-addr"], "container", guest);
        }
    }

    public void Read(ClusterNodes nodes, Sensors sensors)
    {
        var (fencing, deviceNames) = (new FenceImport(context, options, nodes), new UniqueNames());
        foreach (var primitive in tree.Primitives.Where(p => p.Agent.Class is "stonith"))
        {
            if (fencing.Of(primitive, deviceNames.Take(primitive.Id)) is { } device)
                Devices[primitive.Id] = device;
        }

        var stack = tree.Primitives.Find(p => p.Agent.IsOcf("o2cb")) ?? tree.Primitives.Find(IsOcfs2Stack);
        foreach (var members in tree.TopLevel.Values)
        {
            var clone = UnitBuilder.StaysClone(members);
            foreach (var primitive in members)
            {
                var operations = new Operations(cib, options, primitive);
                if (Sensors.IsSensor(primitive))
                    sensors.Add(primitive);
                else if (primitive == stack)
                    TranslateStack(primitive, operations, clone);
                else if (primitive.Agent.Class is not "stonith" && !primitive.Agent.IsOcf("remote") && !IsReplaced(primitive))
                    Translate(primitive, operations, clone);
                operations.IgnoreRest();
                AccountForMeta(primitive);
            }
        }
    }

    private bool IsOcfs2Stack(Primitive primitive) =>
        primitive.Agent.IsOcf("o2cb") || (_hasOcfs2 && !_needsDlm && primitive.Agent.Type is "controld" or "dlm");

    /// <summary>As a resource, and not started at boot, the stack outlives the mounts at a shutdown.</summary>
    private void TranslateStack(Primitive primitive, Operations operations, bool clone)
    {
        var unit = new SystemdResource { Name = _names.Take(primitive.Id), Unit = "o2cb", OnEveryMember = clone };
        primitive.Resource = operations.Apply(unit, Devices.Count > 0);
        primitive.Element.Warn($"{primitive.Id} needs corosync, so OCFS2's own o2cb stack replaces it, as the unit o2cb. Write "
            + $"/etc/ocfs2/cluster.conf, set O2CB_ENABLED=true, and run \"tunefs.ocfs2 --update-cluster-stack\" while the file system is "
            + $"unmounted on all nodes.");
    }

    private bool IsReplaced(Primitive primitive)
    {
        if (IsOcfs2Stack(primitive))
        {
            primitive.Element.Drop($"{primitive.Id} needs corosync. OCFS2's own o2cb stack has its own lock manager, and replaces it.");
        }
        else if (primitive.Agent.IsOcf("ClusterMon", "SysInfo", "HealthCPU", "HealthIOWait", "HealthSMART", "NodeUtilization", "ifspeed"))
            primitive.Element.Drop(
                $"{primitive.Id} only reports to or on Pacemaker, and is not imported. Use conditions or alerts instead.");
        return primitive.Element.Dismissal is not null;
    }

    private void Translate(Primitive primitive, Operations operations, bool clone)
    {
        var resource = _kinds.Of(primitive, _names.Take(primitive.Id), clone);
        primitive.IsLost = resource is null;
        // The importer gives the group of a service's VIP a director anyway.
        if (resource is null || (clone && resource is DirectorResource))
            return;
        if (AgentSupport.OfLockManager(resource) is { } needsDlm)
            AskAboutUnsupported(primitive, needsDlm);
        if (resource is OcfResource ocf)
        {
            var promotable = clone && UnitBuilder.IsPromotable(primitive) && !primitive.Agent.IsOcf("IPaddr2", "Filesystem");
            var coordinated = promotable && coordination.IsRequired(primitive);
            if (!coordinated)
                CheckSupport(primitive, ocf, promotable);
            if (promotable)
            {
                resource = ocf with { Promotable = true, Coordinated = coordinated || coordination.IsPossible(primitive) ? true : null };
                var role = new PrimaryResource { Name = _names.Take(primitive.Id + "-primary"), Of = resource.Name };
                primitive.PrimaryRole = operations.Apply(role, Devices.Count > 0);
            }
        }

        primitive.Resource = operations.Apply(resource with { OnEveryMember = clone }, Devices.Count > 0);
        primitive.Element.Translated($"Resource {resource.Name}: {resource.Identity}.");
        if (primitive.Resource.MonitorIntervalMs == 0)
            primitive.Element.Translated($"It has no monitor operation, so it is not monitored.");
    }

    private void CheckSupport(Primitive primitive, OcfResource ocf, bool promotable)
    {
        if (AgentSupport.OfOcf(ocf.Provider, ocf.Type, ocf.Parameters, promotable) is { } unsupported)
            AskAboutUnsupported(primitive, unsupported);
        else if (promotable && primitive.Agent.IsOcf("drbd"))
            primitive.Element.Warn(
                $"Replace crm-fence-peer.sh (DRBD 8.4) or .9.sh (DRBD 9, untested) with clusterportal-agent drbd-fence-peer.");
        else if (promotable && !AgentSupport.NeedsOnlyScore(ocf.Type))
            AskAboutUnknown(primitive);
    }

    /// <summary>The cluster would not work, so it is created only once the user has decided.</summary>
    private void AskAboutUnsupported(Primitive primitive, Sentence why)
    {
        primitive.Element.Warn(why);
        Decide(primitive, required: true,
            $"{primitive.Id} cannot work without Pacemaker. Disable it, which also stops what depends on it, or run it anyway?");
    }

    private void AskAboutUnknown(Primitive primitive)
    {
        primitive.Element.Warn($"{primitive.Agent.Type} is not known to promote without Pacemaker. Test its failover.");
        Decide(primitive, required: false,
            $"{primitive.Id} may need Pacemaker's tools. Disable it, which also stops what depends on it, or run it anyway?");
    }

    private void Decide(Primitive primitive, bool required, Sentence question) => primitive.IsDisabled = context.Ask(
        "unsupported." + primitive.Id, ImportQuestionKind.Choice, question, required, required ? null : "run",
            ["disable", "run"]) is "disable";

    /// <summary>The meta attributes that need no translation. Those that nothing reads are warned about.</summary>
    private void AccountForMeta(Primitive primitive)
    {
        var meta = primitive.Meta;
        if (meta.Peek("requires") is "unfencing" && !Devices.Values.Any(device => device.Unfence == true))
            meta.Pair("requires")!.Warn($"{"requires=unfencing"} is not imported, so it no longer has any effect.");
        if (meta.Score("priority") is not (null or 0))
            meta.Pair("priority")!.Warn($"Groups have no priority: when they conflict, their constraints alone decide which one runs.");
        if (primitive.Resource is null)
        {
            var own = meta.Names.Where(name => !primitive.Defaults.Names.Contains(name, StringComparer.Ordinal));
            meta.Ignore(string.Join(' ', own), $"It applies to nothing that runs here.");
            return;
        }

        meta.Ignore("description comment remote-port remote-connect-timeout remote-allow-migrate allow-unhealthy-nodes "
            + "container-attribute-target provides", $"It tunes Pacemaker's own daemons.");
        meta.Ignore(primitive.Clone is null ? "clone-max clone-node-max promotable" : "", $"It applies to nothing that runs here.");
        meta.Ignore(primitive.PrimaryRole is null ? "promoted-max master-max" : "", $"It applies to nothing that runs here.");
        meta.Accept("clone-node-max", "1");
        meta.Accept("promoted-node-max", "1");
        meta.Accept("master-node-max", "1");
        // It counts only for a constraint between two clones, where Dependencies reads it.
        meta.Flag("interleave");
        meta.Accept("critical", "true");
        meta.Accept("restart-type", "ignore");
        meta.Accept("collocated", "true");
        meta.Accept("clone-min", "0");
        meta.Accept("globally-unique", "false");
        meta.Accept("resource-failure-stickiness", "0");
        WarnOfMeta(primitive);
    }

    private void WarnOfMeta(Primitive primitive)
    {
        var meta = primitive.Meta;
        if (primitive.Parameters.Peek("target-role") is not null
            && primitive.Parameters.Pair("target-role") is { Value: not "Started" } role)
            role.Warn($"Among the parameters, target-role counted only in Pacemaker 1.0. {primitive.Id} will be started.");
        if (meta.Flag("allow-migrate") is true && primitive.Resource is not VmResource)
            meta.Pair("allow-migrate")!.Warn($"Only VirtualDomain migrates live. Other resources move by a stop and a start.");
        if (meta.Pair("multiple-active") is { Value: "block" or "stop_only" } twice)
            twice.Warn($"If a group is found on several nodes, one keeps it and the others stop it.");
        if (meta.Pair("requires") is { Value: "nothing" } requires)
            requires.Warn($"Resources run only in a partition with quorum.");
        else if (meta.Pair("requires") is { Value: "quorum" } unfenced && Devices.Count > 0)
            unfenced.Warn($"Pacemaker did not wait for fencing to recover {primitive.Id}. Here its group's takeover setting decides.");
        if (meta.Flag("ordered") == (primitive.Element.Parent?.Tag is not "group")
            && primitive.Element.Parent?.Tag is "group" or "clone" or "master")
            meta.Pair("ordered")!.Warn($"The members of a group always start in order, and the copies of a clone at the same time.");
        meta.Accept("notify", "true", "false");
        if (primitive is { Clone: not null, Resource: OcfResource { Coordinated: not true }, Agent.Type: not "drbd" }
            && CibValues.Boolean(meta.Peek("notify")) is true)
            meta.Pair("notify")!.Warn($"The copies of {primitive.Id} are not notified of what happens on other nodes.");
    }
}
