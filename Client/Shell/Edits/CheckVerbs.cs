using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add check</c> and <c>remove check</c>: a group's condition, or the health check of a virtual service.</summary>
internal sealed class CheckVerbs
{
    /// <summary>A new way to check a service's servers leaves these as they are.</summary>
    private static readonly string[] Pace =
        ["intervalMs", "timeoutMs", "failureCount", "recoveryCount", "retryIntervalMs", "maintenanceFolder"];

    private readonly Argument<string?> _subject = new("check")
    {
        Description = "A URL, a path such as /health, a port, a script with its arguments in quotes, or a systemd unit.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _script = PartVerb.Text("--script", "command", "Passes when this command exits with 0.");
    private readonly Option<string?> _process = PartVerb.Text("--process", "name", "Passes while this process runs.");
    private readonly Option<string?> _link = PartVerb.Text("--interface", "name", "Passes while this interface has a carrier.");
    private readonly Option<string?> _group = PartVerb.Text("--group", "name", "Each node checks itself for this group.");
    private readonly Option<string?> _service = PartVerb.Text("--service", "name", "The directors check this service's real servers.");
    private readonly Option<string?> _interval = PartVerb.Text("--interval", "time", "Between two checks, such as 2s or 500ms.");
    private readonly Option<string?> _name = PartVerb.NameOption();

    public PartVerb Add()
    {
        const string description = "Add a health check. A group leaves a node that fails it. For a virtual service, it replaces the "
            + "check of the real servers. With --interval, it changes a check that exists.";
        var command = new Command("check", description) { _subject, _script, _process, _link, _group, _service, _interval, _name };
        return new(command, (args, draft) =>
        {
            string?[] given = [args.GetValue(_subject), args.GetValue(_script), args.GetValue(_process), args.GetValue(_link)];
            if (given.Count(text => !string.IsNullOrWhiteSpace(text)) != 1)
                throw Draft.Mistake("Give one thing to check, as in: add check http://127.0.0.1/health");
            if (IsForService(args, draft))
                ReplaceServerCheck(args, draft.Service(args.GetValue(_service)));
            else
                AddCondition(args, draft);
        });
    }

    public PartVerb Remove()
    {
        var subject = new Argument<string?>("check")
        {
            Description = "Its name, or what \"add check\" was given. Default: the only one.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        const string description = "Remove a group's health check. A virtual service returns to a TCP connect.";
        var command = new Command("check", description) { subject, _group, _service };
        return new(command, (args, draft) =>
        {
            RefuseBothOwners(args);
            IEnumerable<JsonObject> groups = args.GetValue(_group) is { } named ? [draft.Group(named)] : draft.Document.All("groups");
            var conditions = groups.SelectMany(group => group.All("conditions")).ToList();
            var namesNothing = args.GetValue(_group) is null && args.GetValue(subject) is null;
            var hasOnlyServerChecks = conditions.Count == 0 && draft.Document.All("virtualServices").Any();
            if (args.GetValue(_service) is not null || (namesNothing && hasOnlyServerChecks))
                Replace(draft.Service(args.GetValue(_service)), CheckText.AsServerCheck("tcp"));
            else
                Meant(conditions, args.GetValue(subject)).Detach();
        });
    }

    private static JsonObject Meant(List<JsonObject> conditions, string? given)
    {
        var meant = conditions.FindAll(condition => given is null || condition.Text("name") == given);
        if (meant.Count == 0 && given is not null)
            meant = conditions.FindAll(condition => Matches(condition, given));
        var names = Draft.Names(conditions);
        return meant switch
        {
            [var only] => only,
            [] => throw Draft.Refusal($"There is no such check. The groups have: {names}. For a virtual service, give --service."),
            _ => throw Draft.Mistake($"Name the check, and its --group if several have one of that name. The groups have: {names}."),
        };
    }

    private static bool Matches(JsonObject condition, string given) =>
        condition.Text("process") == given || condition.Text("interface") == given
        || ChecksTheSame(condition, Json(CheckText.AsCondition(given)));

    private static bool ChecksTheSame(JsonObject one, JsonObject other)
    {
        string[] subject = ["kind", "address", "port", "request", "tls", "check", "command", "unit", "process", "interface", "nodes"];
        return Array.TrueForAll(subject, field => JsonNode.DeepEquals(one[field], other[field]));
    }

    private static JsonObject Json(NodeCondition condition) =>
        JsonSerializer.SerializeToNode(condition, ContractJson.Default.NodeCondition)!.AsObject();

    private static void Replace(JsonObject service, JsonObject check)
    {
        foreach (var field in Pace)
            check.Put(field, service["check"]?[field]?.DeepClone());
        service["check"] = check;
    }

    private void RefuseBothOwners(ParseResult args)
    {
        if (args.GetValue(_group) is not null && args.GetValue(_service) is not null)
            throw Draft.Mistake("Give either --group or --service.");
    }

    /// <summary>On a load balancer, a script or a URL of the node itself may mean either.</summary>
    private bool IsForService(ParseResult args, Draft draft)
    {
        RefuseBothOwners(args);
        if (args.GetValue(_service) is not null)
            return true;
        var services = draft.Document.All("virtualServices").Select(service => "--service " + service.Text("name")).ToList();
        if (args.GetValue(_group) is not null || services.Count == 0 || (args.GetValue(_process) ?? args.GetValue(_link)) is not null)
            return false;

        var text = args.GetValue(_subject) ?? "";
        var isScript = args.GetValue(_script) is not null || CheckText.IsScript(text);
        var isLocal = text.Contains("//127.", StringComparison.Ordinal) || text.Contains("//localhost", StringComparison.Ordinal);
        if (!isScript && !isLocal)
            return CheckText.IsUrl(text) || CheckText.IsProtocol(text) || CheckText.AsCondition(text) is not SystemdCondition;
        var groups = draft.Document.All("groups").Select(group => "--group " + group.Text("name"));
        throw Draft.Mistake($"Say what is checked: the real servers ({Draft.Listed(services)}), or each node ({Draft.Listed(groups)}).");
    }

    private void ReplaceServerCheck(ParseResult args, JsonObject service)
    {
        var text = args.GetValue(_script) ?? args.GetValue(_subject);
        if (text is null || args.GetValue(_name) is not null)
            throw Draft.Mistake("--process, --interface and --name are only for the check of a group.");
        var check = CheckText.AsServerCheck(text, isScript: args.GetValue(_script) is not null);
        Replace(service, check);
        if (IntervalMs(args) is not { } interval)
            return;
        check["intervalMs"] = interval;
        check["timeoutMs"] = Math.Min(interval, (int)check["timeoutMs"]!);
    }

    private void AddCondition(ParseResult args, Draft draft)
    {
        var group = draft.MovableGroup(args.GetValue(_group));
        var condition = Condition(args);
        condition.IntervalMs = IntervalMs(args) ?? condition.IntervalMs;
        foreach (var entry in OnEachNode(condition, draft.Topology()).Select(Json))
        {
            if (group.All("conditions").FirstOrDefault(other => ChecksTheSame(other, entry)) is { } present)
            {
                ChangeInterval(args, group, present);
                continue;
            }

            entry["name"] = group.All("conditions").FreeName(args.GetValue(_name) ?? condition.Name);
            group.AddCopy("conditions", entry);
        }
    }

    private void ChangeInterval(ParseResult args, JsonObject group, JsonObject present)
    {
        var name = present.Text("name");
        if (IntervalMs(args) is not { } interval || (args.GetValue(_name) ?? name) != name)
            throw Draft.Refusal($"The group {group.Text("name")} has that check already, with the name {name}.");
        present["intervalMs"] = interval;
    }

    private static List<NodeCondition> OnEachNode(NodeCondition condition, ClusterTopology topology)
    {
        if (ConditionCheck.Of(condition) is not { } check)
            return [condition];
        var path = topology.Nodes.SelectMany(node => node.Addresses).FirstOrDefault(own => own.Address == check.Address)?.Path;
        var hosts = topology.Nodes.Where(node => topology.MayDirect(node.Name))
            .SelectMany(node => node.Addresses.Where(own => own.Path == path).Select(own => (node.Name, own.Address)));
        return CheckUrl.OnEachNode(condition, [.. hosts]);
    }

    private NodeCondition Condition(ParseResult args)
    {
        if (args.GetValue(_script) is { } script)
            return CheckText.Script(script);
        if (args.GetValue(_process) is { } process)
            return new ProcessCondition { Name = ResourceEdits.NameAfter(process, "check"), Process = process, Fall = 2 };
        if (args.GetValue(_link) is { } link)
            return new InterfaceCondition { Name = ResourceEdits.NameAfter(link, "check"), Interface = link };
        return CheckText.AsCondition(args.GetValue(_subject)!);
    }

    /// <summary>A number without a unit means seconds, as in the dialog.</summary>
    private int? IntervalMs(ParseResult args)
    {
        if (args.GetValue(_interval) is not { } text)
            return null;
        var isNumber = decimal.TryParse(text, CultureInfo.InvariantCulture, out _);
        return FieldAdvice.Duration(isNumber ? text + "s" : text, "intervalMs") is > 0 and <= int.MaxValue and var ms ? (int)ms
            : throw Draft.Mistake($"--interval takes a time such as 2s or 500ms, not \"{text}\".");
    }
}
