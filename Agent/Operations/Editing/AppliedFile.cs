using System.Net;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// A file does not know of the work that has begun since it was written. So it leaves that <see cref="WorkInProgress"/>
/// as it is, except for the fields that its author has set.
/// </summary>
/// <param name="Written">Its rules have not been checked yet.</param>
/// <param name="Json">The text from which it was read. Only that tells an omitted field from a false one.</param>
/// <param name="Stamp">The comment that it has if it began as a YAML export.</param>
internal sealed record AppliedFile(ClusterTopology Written, string Json, ExportStamp? Stamp)
{
    private const string StopCode = ExclusionReason.Disabled;

    /// <summary>A full export lists these for every node, whatever their values.</summary>
    private static readonly string[] ExportedNodeFields = ["priority", "votes", "roles", "addresses", "standby", "maintenance"];

    public bool IsUnchangedExport => Stamp is not null && Stamp.Fits(Json, Written);

    /// <value>Servers are matched by their addresses. Validation refuses a file with a malformed one afterwards.</value>
    private bool CanBeMatched => ServiceServer.All(Written).All(one => IPAddress.TryParse(one.Server.Address, out _));

    public static ExportStamp ContentOf(ClusterTopology topology) =>
        ExportStamp.OfContent(CanonicalJson.WriteIndented(Secrets.Hide(topology)));

    /// <summary>The topology that applying the file would commit.</summary>
    public ClusterTopology ApplyTo(ClusterTopology current)
    {
        if (IsUnchangedExport)
            return RestoreTo(current);
        var filled = OmittedFields.Fill(Written, Json, current);
        // An export of today's topology has shown the work to its author, who may have deleted those lines in order to end it.
        var hasSeenWork = Stamp is not null && Stamp == ContentOf(current);
        if (hasSeenWork || !CanBeMatched)
            return filled;

        var document = JsonElement.Parse(Json);
        var nodes = Written.Nodes.Zip(Entries(document, "nodes")).ToList();
        var decided = current;
        foreach (var (node, entry) in nodes)
            decided = WithNodeAsSet(decided, node, entry);
        decided = WithDrainsAsSet(decided, document, except: DrainsUnknownToExport(current, nodes));
        return WithStateOf(filled, WithStopsAsSet(decided, document), current);
    }

    /// <summary>The same for a file in which no person has set any of these fields.</summary>
    public ClusterTopology RestoreTo(ClusterTopology current) =>
        CanBeMatched ? WithStateOf(OmittedFields.Fill(Written, Json, current), current, current) : Written;

    /// <summary>Names the work that goes on although the file does not have it. No diff shows that.</summary>
    /// <param name="meant">From <see cref="ApplyTo"/> or <see cref="RestoreTo"/>, which keep the order of the lists.</param>
    public IEnumerable<ValidationProblem> Kept(ClusterTopology meant) => Kept(Written, meant);

    /// <summary>The same for any topology that was asked for, such as an earlier revision.</summary>
    public static IEnumerable<ValidationProblem> Kept(ClusterTopology asked, ClusterTopology meant)
    {
        foreach (var (written, node) in asked.Nodes.Zip(meant.Nodes))
        {
            if (node.OutOfService is not null && written.OutOfService is null)
                yield return Warning(OperationKind.OutOfService, $"{node.Name} stays out of service. To end that, use in-service.");
            if (node.Maintenance && !written.Maintenance)
                yield return Warning(OperationKind.Maintenance, $"{node.Name} stays in maintenance. To end that, use end-maintenance.");
        }

        var drainedWithNode = meant.Nodes.SelectMany(node => node.OutOfService?.Drained ?? []).ToHashSet(StringComparer.Ordinal);
        foreach (var (written, one) in ServiceServer.All(asked).Zip(ServiceServer.All(meant)))
        {
            if (one.Server.Drain && !written.Server.Drain && !drainedWithNode.Contains(one.Name))
                yield return Warning(OperationKind.Drain, $"{one.Name} stays drained. To end that, use undrain.");
        }

        foreach (var (written, group) in asked.Groups.Zip(meant.Groups))
        {
            if (group.Disabled && !written.Disabled)
                yield return Warning(StopCode, $"{group.Name} stays stopped. To end that, use start.");
            foreach (var (entry, resource) in written.Resources.Zip(group.Resources))
            {
                if (resource.Disabled == true && entry.Disabled != true)
                    yield return Warning(StopCode, $"{resource.Name} stays stopped. To start it, set disabled: false.");
            }
        }
    }

    /// <summary>An edit of the whole document can return a machine by accident, as when an older text is pasted over it.</summary>
    public static IEnumerable<ValidationProblem> Returned(ClusterTopology meant, ClusterTopology current)
    {
        var nodes = meant.Nodes.Where(node => node.OutOfService is null && ServiceEdits.RecordOf(current, node.Name) is not null);
        var servers = ServerMachines.Of(current).All.Where(machine => machine is { IsNode: false, IsDrained: true })
            .Where(machine => ServerMachines.Of(meant).At(machine.Address.ToString()) is { IsDrained: false });
        return nodes.Select(node => node.Name).Concat(servers.Select(machine => machine.Name))
            .Select(name => Warning(OperationKind.InService, $"This change returns {name} to service. Check that its repair is done."));
    }

    private static ClusterTopology WithNodeAsSet(ClusterTopology topology, Node written, JsonElement entry)
    {
        if (Has(entry, "maintenance"))
            topology = ServiceEdits.WithNode(topology, written.Name, node => node with { Maintenance = written.Maintenance });
        if (written.Standby)
            topology = ServiceEdits.WithNode(topology, written.Name, node => node with { Standby = true });

        var endsStandby = Has(entry, "standby") && !written.Standby && !WasExportedInService(entry);
        if (!endsStandby && !Has(entry, "outOfService"))
            return topology;
        var returned = ServiceEdits.Return(topology, written.Name);
        return ServiceEdits.WithNode(returned, written.Name,
            node => node with { Standby = written.Standby, OutOfService = written.OutOfService });
    }

    /// <summary>Many files in git began as a full export. Its "standby: false" and "drain: false" are not meant to return a node.</summary>
    private static bool WasExportedInService(JsonElement node) =>
        !Has(node, "outOfService") && ExportedNodeFields.All(field => Has(node, field));

    private static IEnumerable<string> DrainsUnknownToExport(ClusterTopology current, List<(Node Node, JsonElement Entry)> nodes) => nodes
        .Where(one => WasExportedInService(one.Entry))
        .SelectMany(one => ServiceEdits.RecordOf(current, one.Node.Name)?.Drained ?? []);

    private ClusterTopology WithDrainsAsSet(ClusterTopology topology, JsonElement document, IEnumerable<string> except)
    {
        var entries = Entries(document, "virtualServices").SelectMany(service => Entries(service, "realServers"));
        var namesByDrain = ServiceServer.All(Written).Zip(entries)
            .Where(pair => Has(pair.Second, "drain"))
            .Select(pair => pair.First)
            .ToLookup(one => one.Server.Drain, one => one.Name);
        var drained = ServiceEdits.Drain(topology, namesByDrain[true]);
        return ServiceEdits.Undrain(drained, namesByDrain[false].Except(except, StringComparer.Ordinal));
    }

    /// <summary>The result has the document's groups, each stopped as the document says or, if it is silent, as it is now.</summary>
    private ClusterTopology WithStopsAsSet(ClusterTopology topology, JsonElement document)
    {
        var stops = WorkInProgress.WithStops(Written, topology).Groups;
        var groups = Written.Groups.Zip(stops, Entries(document, "groups")).Select(one => AsSet(one.First, one.Second, one.Third));
        return topology with { Groups = [.. groups] };

        static Group AsSet(Group written, Group kept, JsonElement entry) => written with
        {
            Disabled = Has(entry, "disabled") ? written.Disabled : kept.Disabled,
            Resources = [.. written.Resources.Zip(kept.Resources, Entries(entry, "resources"))
                .Select(one => Has(one.Third, "disabled") ? one.First : one.Second)],
        };
    }

    /// <summary>A rollback revives a service whose servers are all drained. A file that is applied on a schedule must not.</summary>
    private static ClusterTopology WithStateOf(ClusterTopology asked, ClusterTopology decided, ClusterTopology current)
    {
        var emptied = current.VirtualServices.Where(service => !WorkInProgress.HasServer(service))
            .Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        var staying = ServiceServer.All(decided).Where(one => one.Server.Drain && emptied.Contains(one.Service.Name));
        return ServiceEdits.Drain(WorkInProgress.Keep(asked, decided), staying.Select(one => one.Name));
    }

    private static bool Has(JsonElement entry, string field) => entry.TryGetProperty(field, out _);

    private static List<JsonElement> Entries(JsonElement parent, string list) =>
        parent.TryGetProperty(list, out var entries) ? [.. entries.EnumerateArray()] : [];

    private static ValidationProblem Warning(string action, Sentence said) => ValidationProblem.Of("", action, said, "warning");
}
