namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Node conditions and notify hooks.</summary>
internal static class ConditionRules
{
    private const int MostPerGroup = 64;

    /// <summary>Each may need a thread on every node.</summary>
    private const int MostPerCluster = 1_024;

    private const int Day = 86_400_000;

    public static void Check(ClusterTopology topology, Findings findings)
    {
        if (topology.Groups.Sum(group => group.Conditions?.Count ?? 0) is > MostPerCluster and var all)
            findings.Error("/groups", "too-many-conditions", $"A cluster has at most {MostPerCluster} conditions; this one has {all}.");
        foreach (var (i, group) in topology.Groups.Index())
        {
            var (conditions, hooks) = (group.Conditions ?? [], group.Notify ?? []);
            var (atConditions, atHooks) = ($"/groups/{i}/conditions", $"/groups/{i}/notify");
            if (conditions.Count > MostPerGroup)
                findings.Error(atConditions, "too-many-conditions", $"A group has at most {MostPerGroup} conditions.");
            if (hooks.Count > MostPerGroup)
                findings.Error(atHooks, "too-many-hooks", $"A group has at most {MostPerGroup} notify hooks.");
            Names.Each(atConditions, conditions.Select(condition => condition.Name), $"condition", findings);
            foreach (var (j, condition) in conditions.Index())
                Condition(topology, group, condition, $"{atConditions}/{j}", findings);
            foreach (var (j, hook) in hooks.Index())
            {
                Command(hook.Command, hook.User, $"{atHooks}/{j}", findings);
                findings.Range($"{atHooks}/{j}/timeoutMs", hook.TimeoutMs, 100, Day, " ms");
                if (hook is { WaitMs: { } wait, On: NotifyEvent.Start })
                    findings.Range($"{atHooks}/{j}/waitMs", wait, 100, 10_000, " ms");
                else if (hook.WaitMs is not null)
                    findings.Error($"{atHooks}/{j}/waitMs", "wait-needs-start", $"A group waits only for start hooks. Remove waitMs.");
                Nodes(topology, hook.Nodes, $"{atHooks}/{j}", findings);
            }
        }
    }

    private static void Condition(ClusterTopology topology, Group group, NodeCondition condition, string at, Findings findings)
    {
        findings.Range(at + "/intervalMs", condition.IntervalMs, 100, Day, " ms");
        findings.Range(at + "/timeoutMs", condition.TimeoutMs ?? 100, 100, Day, " ms");
        findings.Range(at + "/rise", condition.Rise, 1, 1_000);
        findings.Range(at + "/fall", condition.Fall, 1, 1_000);
        findings.Range(at + "/weight", condition.Weight, -1_000_000, 1_000_000);
        Nodes(topology, condition.Nodes, at, findings);
        if (condition.Weight != 0 && group.OnEveryMember)
            findings.Error(at + "/weight", "clone-weight", $"A clone runs on every eligible node, so a weight has no effect. Remove it.");
        switch (condition)
        {
            case ScriptCondition script:
                Command(script.Command, script.User, at, findings);
                break;
            case ProcessCondition process:
                if (process.Process.Length == 0)
                    findings.Error(at + "/process", "required", $"Name the process, for example haproxy.");
                findings.Range(at + "/minimum", process.Minimum, 0, 1_000_000);
                findings.Range(at + "/maximum", process.Maximum ?? process.Minimum, process.Minimum, 1_000_000);
                break;
            case SystemdCondition { Unit: var unit }:
                Unit(group, unit, condition.Weight == 0 && !condition.Reverse, at + "/unit", findings);
                break;
            case PortCondition server:
                Server(server, at, findings);
                break;
            case CheckCondition full:
                HealthCheck(full, at + "/check", findings);
                break;
            case InterfaceCondition link:
                Names.Interface(link.Interface, at + "/interface", findings);
                break;
            case FileCondition file when !file.Path.StartsWith('/') || file.Path.Contains('\0', StringComparison.Ordinal):
                findings.Error(at + "/file", "not-absolute", $"The file needs an absolute path.");
                break;
        }
    }

    private static void Unit(Group group, string unit, bool required, string at, Findings findings)
    {
        if (unit.Length == 0 || unit[0] == '-' || unit.Any(c => char.IsControl(c) || c is ' ' or '/'))
            findings.Error(at, "name-form", $"\"{unit}\" is not a valid unit name. An example is haproxy.service.");
        else if (required && group.Resources.OfType<SystemdResource>().Any(resource => Service(resource.Unit) == Service(unit)))
            findings.Error(at, "tracks-own-resource", $"The group starts {unit} itself, so it could never start. Remove this condition.");

        static string Service(string name) => name.Contains('.', StringComparison.Ordinal) ? name : name + ".service";
    }

    private static void Command(IReadOnlyList<string> command, string? user, string at, Findings findings)
    {
        CommandForm.WithPathOrName(command, at + "/command", findings);
        if (user is not null && (user.Split(':') is not { Length: <= 2 } parts || !Array.TrueForAll(parts, IsAccount)))
            findings.Error(at + "/user", "name-form", $"\"{user}\" is not a valid account. Write user or user:group.");

        static bool IsAccount(string name) =>
            name.Length is > 0 and <= 64 && name[0] != '-' && !name.Any(c => char.IsControl(c) || char.IsWhiteSpace(c));
    }

    private static void Nodes(ClusterTopology topology, IReadOnlyList<string> nodes, string at, Findings findings)
    {
        foreach (var (i, node) in nodes.Index())
            findings.Known($"{at}/nodes/{i}", node, topology.Nodes.Select(known => known.Name), $"node");
    }

    private static void HealthCheck(CheckCondition condition, string at, Findings findings)
    {
        CheckRules.Check(condition.Check with { IntervalMs = Day }, at, findings);
        if (condition.Check.Type is CheckType.On or CheckType.Off)
            findings.Error(at + "/type", "unknown-word", $"A condition has to check something: use connect, negotiate, ping or command.");
        var needsPort = condition.Check is { Type: CheckType.Connect, Transport: not CheckTransport.Udp }
            or { Type: CheckType.Negotiate, Service: "simpletcp" };
        if (needsPort && condition.Check.Port is null && CheckServices.Port(condition.Check.Service) == 0)
            findings.Error(at + "/port", "required", $"This condition's check needs a port.");
    }

    private static void Server(PortCondition server, string at, Findings findings)
    {
        AddressForm.Check(server.Address, at + "/address", findings);
        findings.Range(at + "/port", server.Port, 1, ushort.MaxValue);
        if (server is not HttpCondition page)
            return;
        if (page.Request is not ['/', ..] || page.Request.Any(c => c is <= ' ' or > '~'))
            findings.Error(at + "/request", "not-a-path", $"The request must be a URL path such as /health. Write a space as %20.");
        if (page.Statuses is { } statuses && HttpStatuses.Parse(statuses) is null)
            findings.Error(at + "/statuses", "not-statuses",
                $"{statuses} is not a list of HTTP status codes from 100 to 599, such as 200-299 302.");
    }
}
