using System.Text.Json;
using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Chooses an omitted field where its default would leave another without effect: "request" makes a check ask for that page, and
/// "slowStartSeconds" selects the scheduler wrr. What a cluster has stored with the default stays as it is.
/// </summary>
internal static class ImpliedFields
{
    private const string SlowStartScheduler = "wrr";
    private static readonly VirtualService UsualService = new() { Name = "" };

    /// <summary>It can be repeated on its own result, with a stored topology.</summary>
    /// <param name="document">From which the topology was read.</param>
    /// <param name="stored">The cluster's newest revision; null if that is unknown, or there is none.</param>
    public static ClusterTopology Follow(ClusterTopology topology, JsonElement document, ClusterTopology? stored)
    {
        var groups = (stored?.Groups ?? []).ToLookup(group => group.Name, StringComparer.Ordinal);
        var services = (stored?.VirtualServices ?? []).ToLookup(service => service.Name, StringComparer.Ordinal);
        return topology with
        {
            Groups = [.. topology.Groups.Zip(Entries(document, "groups"),
                (group, entry) => Follow(group, entry, groups[group.Name].FirstOrDefault()))],
            VirtualServices = [.. topology.VirtualServices.Zip(Entries(document, "virtualServices"),
                (service, entry) => Follow(service, entry, services[service.Name].FirstOrDefault()))],
        };
    }

    /// <summary>True if a document that omitted this field of the part, for being the default, would read back as another.</summary>
    public static bool MustBeWritten(object part, string field) => part switch
    {
        HealthCheck check => field == "type" && AsksSomething(check),
        VirtualService service => field == "scheduler" && service.SlowStartSeconds > 0,
        _ => false,
    };

    private static Group Follow(Group group, JsonElement entry, Group? stored)
    {
        if (group.ClientCheck is { } clientCheck)
        {
            var use = new CheckUse(clientCheck, Service: null, IsClientCheck: true);
            group = group with { ClientCheck = Follow(use, entry, "clientCheck", port: 0, [stored?.ClientCheck]) };
        }

        if (group.Conditions is not { } conditions)
            return group;
        var storedChecks = (stored?.Conditions ?? []).OfType<CheckCondition>().Select(condition => condition.Check);
        return group with { Conditions = [.. conditions.Zip(Entries(entry, "conditions"), FollowCondition)] };

        NodeCondition FollowCondition(NodeCondition condition, JsonElement written) => condition is CheckCondition asking
            ? asking with { Check = Follow(CheckUse.OfCondition(asking.Check), written, "check", port: 0, storedChecks) }
            : condition;
    }

    private static VirtualService Follow(VirtualService service, JsonElement entry, VirtualService? stored)
    {
        var storedChecks = (stored?.RealServers ?? []).Select(server => server.Check).Prepend(stored?.Check);
        var serverPort = service.RealServers.Select(server => server.Port).FirstOrDefault(port => port > 0, service.Port);
        return service with
        {
            Scheduler = entry.TryGetProperty("scheduler", out _) ? service.Scheduler : SchedulerOf(service, stored),
            Check = Follow(new(service.Check, service, IsClientCheck: false), entry, "check", serverPort, storedChecks),
            ClientCheck = service.ClientCheck is { } clientCheck
                ? Follow(new(clientCheck, service, IsClientCheck: true), entry, "clientCheck", service.Port, [stored?.ClientCheck])
                : null,
            RealServers = [.. service.RealServers.Zip(Entries(entry, "realServers"), FollowServer)],
        };

        RealServer FollowServer(RealServer server, JsonElement written)
        {
            if (server.Check is not { } check)
                return server;
            var port = server.Port > 0 ? server.Port : service.Port;
            return server with { Check = Follow(new(check, service, IsClientCheck: false), written, "check", port, storedChecks) };
        }
    }

    private static string SchedulerOf(VirtualService service, VirtualService? stored)
    {
        var isAsStored = stored?.Scheduler == UsualService.Scheduler && stored.SlowStartSeconds == service.SlowStartSeconds;
        return service.SlowStartSeconds > 0 && !isAsStored ? SlowStartScheduler : UsualService.Scheduler;
    }

    /// <param name="owner">The entry that has the check in its <paramref name="field"/>.</param>
    /// <param name="port">The one that is asked unless the check names another.</param>
    private static HealthCheck Follow(CheckUse use, JsonElement owner, string field, int port, IEnumerable<HealthCheck?> stored)
    {
        if (!owner.TryGetProperty(field, out var written) || written.TryGetProperty("type", out _))
            return use.Check;
        var namesService = written.TryGetProperty("service", out _);
        var plain = use.Check with { Type = CheckType.Connect, Service = namesService ? use.Check.Service : null };
        if (!AsksSomething(plain) || HasEffect(use with { Check = plain }) || stored.Any(check => AsksTheSame(check, plain)))
            return plain;
        return Alternatives(plain, plain.Port ?? port).FirstOrDefault(check => HasEffect(use with { Check = check }), plain);
    }

    private static IEnumerable<HealthCheck> Alternatives(HealthCheck plain, int port)
    {
        if (plain.Command.Count > 0)
            return [plain with { Type = CheckType.Command }];
        if (plain.Service is not null)
            return [plain with { Type = CheckType.Negotiate }];
        var isPath = plain.Request is null || plain.Request.StartsWith('/');
        var services = CheckServices.Names.Where(name => port > 0 && CheckServices.Port(name) == port).Concat(isPath ? ["http"] : []);
        return services.Select(name => plain with { Type = CheckType.Negotiate, Service = name });
    }

    private static bool AsksSomething(HealthCheck check) => check.Command.Count > 0 || Question(check).Any(value => value is not null);

    private static bool AsksTheSame(HealthCheck? stored, HealthCheck plain) => stored is { Type: CheckType.Connect }
        && Question(stored).SequenceEqual(Question(plain), StringComparer.Ordinal)
        && stored.Command.SequenceEqual(plain.Command, StringComparer.Ordinal);

    /// <summary>Without the secrets, for which a document has masks.</summary>
    private static string?[] Question(HealthCheck check) =>
        [check.Service, check.Request, check.Receive, check.Statuses, check.Method, check.VirtualHost, check.Login, check.Database];

    private static bool HasEffect(CheckUse use) => FieldEffects.Check.Misleading(use).Count == 0;

    private static List<JsonElement> Entries(JsonElement parent, string list) =>
        parent.TryGetProperty(list, out var entries) ? [.. entries.EnumerateArray()] : [];
}
