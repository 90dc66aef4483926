using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>The topology that a command changes. It stays JSON, because a portal may know more fields than this program.</summary>
internal sealed class Draft(JsonObject document)
{
    private const int MostNamesListed = 20;

    public JsonObject Document => document;

    public bool HasPortal { get; init; }

    /// <value>What the user has to do when the change is in force.</value>
    public List<string> NextSteps { get; } = [];

    /// <value>What the command asks to stop, if anything.</value>
    public NamedStop? NamedStop { get; set; }

    /// <value>What the command waits for, even if the topology says so already.</value>
    public GroupGoal? Goal { get; set; }

    public string Program => HasPortal ? "clusterportal" : "clusterportal-agent";

    public static Draft Of(ClusterTopology topology) => new(JsonNode.Parse(CanonicalJson.Write(topology))!.AsObject());

    public static CliException Mistake(string message) => new(ExitCode.Usage, message);

    public static CliException Refusal(string message) => new(ExitCode.Invalid, "Nothing was changed. " + message);

    public static string Listed(IEnumerable<string> names)
    {
        var all = names.Distinct(StringComparer.Ordinal).ToList();
        var first = string.Join(", ", all.Take(MostNamesListed).DefaultIfEmpty("none"));
        return all.Count > MostNamesListed ? $"{first} and {all.Count - MostNamesListed} more" : first;
    }

    public static string Names(IEnumerable<JsonObject> entries) => Listed(entries.Select(entry => entry.Text("name")));

    /// <summary>The entry with that name, or the only one if no name is given.</summary>
    /// <param name="what">Such as "group".</param>
    /// <param name="option">With which the user chooses.</param>
    public static JsonObject Choose(IEnumerable<JsonObject> entries, string? named, string what, string option)
    {
        var all = entries.ToList();
        var choices = Names(all);
        if (named is not null)
        {
            return all.Find(entry => entry.Text("name") == named)
                ?? throw Refusal($"There is no {what} {named}. The cluster has: {choices}.");
        }

        return all switch
        {
            [var only] => only,
            [] => throw Refusal($"The cluster has no {what} yet. \"add --help\" shows how to add one."),
            _ => throw Mistake($"Name the {what} with {option}. The cluster has: {choices}."),
        };
    }

    /// <summary>A portal keeps the work that a document omits, but an edit that removes such a field means to end it.</summary>
    public void SpellOutRemovedWork()
    {
        foreach (var node in document.All("nodes"))
        {
            node["maintenance"] ??= false;
            node["standby"] ??= false;
            node.TryAdd("outOfService", null);
        }

        foreach (var server in document.All("virtualServices").SelectMany(service => service.All("realServers")))
            server["drain"] ??= false;
        foreach (var group in document.All("groups"))
            group["disabled"] ??= false;
        foreach (var resource in document.Resources())
            resource.TryAdd("disabled", null);
    }

    public ClusterTopology Topology()
    {
        try
        {
            return document.Deserialize(ContractJson.Default.ClusterTopology)!;
        }
        catch (JsonException)
        {
            throw Refusal("The topology has parts that this program does not know. Upgrade it, or use edit --set.");
        }
    }

    public JsonObject Group(string? named) => Choose(document.All("groups"), named, "group", "--group");

    /// <summary>Without a name, groups that run on every node are no choice while another exists.</summary>
    public JsonObject MovableGroup(string? named)
    {
        var movable = ResourceEdits.Movable(Topology()).ToList();
        if (named is not null || movable.Count == 0)
            return Group(named);
        return Choose(document.All("groups").Where(group => movable.Contains(group.Text("name"))), named, "group", "--group");
    }

    public JsonObject Service(string? named) => Choose(document.All("virtualServices"), named, "virtual service", "--service");

    public IEnumerable<JsonObject> Vips() => document.Resources().Where(resource => resource.Text("kind") == "ip");

    /// <param name="need">What a host may lack after this change.</param>
    public void SuggestHostSetup(string need) => NextSteps.Add($"{need} \"{Program} host-setup HOST\" prints the commands.");
}
