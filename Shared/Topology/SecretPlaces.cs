using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Topology.Kinds;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// The one list of the places in a topology that can hold a secret. Hiding, restoring and redacting all use it, so they cannot disagree.
/// Webhooks are left to <see cref="Secrets.HideWebhook"/>, because they have no name to go by.
/// </summary>
public sealed class SecretPlaces
{
    private readonly Func<FoundSecret, string> _change;
    private readonly Action<Place, string, string>? _searched;
    private readonly HashSet<SecretMark> _marked = [];

    /// <param name="searched">Gets the place, field and rewritten text of everything that is searched for secrets.</param>
    private SecretPlaces(Func<FoundSecret, string> change, Action<Place, string, string>? searched = null) =>
        (_change, _searched) = (change, searched);

    /// <summary>The topology with each secret replaced by what <paramref name="change"/> returns.</summary>
    /// <param name="others">Other revisions. What they mark as secret is a secret here too.</param>
    public static ClusterTopology Rewrite(
        ClusterTopology topology, Func<FoundSecret, string> change, params ReadOnlySpan<ClusterTopology?> others) =>
        new SecretPlaces(change).Visit(topology, others);

    public static IReadOnlyList<FoundSecret> In(ClusterTopology topology, params ReadOnlySpan<ClusterTopology?> others)
    {
        var found = new List<FoundSecret>();
        Rewrite(topology, Add, others);
        return found;

        string Add(FoundSecret secret)
        {
            found.Add(secret);
            return secret.Value;
        }
    }

    /// <summary>The texts that could hold a secret and contain <paramref name="part"/> outside of one, without their secrets.</summary>
    public static IReadOnlyList<(string Place, string Text)> Beside(ClusterTopology topology, string part)
    {
        var texts = new List<(string, string)>();
        new SecretPlaces(_ => "", Add).Visit(topology, []);
        return texts;

        void Add(Place at, string field, string text)
        {
            if (text.Contains(part, StringComparison.Ordinal))
                texts.Add((JsonPointer.Append(at.Pointer, Short(field)), text));
        }
    }

    internal static string Owner(Resource resource) => "resource " + Short(resource.Name);

    internal static string Owner(FenceDevice device) => "device " + Short(device.Name);

    /// <summary>A hook has no name, so it goes by all that a reader sees of it.</summary>
    private static string Look(NotifyHook hook) => Convert.ToHexString(SHA256.HashData(
        Encoding.UTF8.GetBytes($"{hook.On}\0{hook.TimeoutMs}\0{hook.User}\0{string.Join('\0', InlineSecrets.Hide(hook.Command))}")));

    private ClusterTopology Visit(ClusterTopology topology, ReadOnlySpan<ClusterTopology?> others)
    {
        _marked.UnionWith(SecretMark.In(topology));
        foreach (var other in others)
            _marked.UnionWith(other is null ? [] : SecretMark.In(other));
        return topology with
        {
            Groups = topology.Groups.Changed((group, i) => In(group, new Place($"/groups/{i}", "group " + Short(group.Name)))),
            VirtualServices = topology.VirtualServices.Changed(In),
            Alerts = In(topology.Alerts),
            FenceDevices = topology.FenceDevices.Changed((device, i) => device with
            {
                Parameters = In(device.Parameters, new Place($"/fenceDevices/{i}", Owner(device)), mounts: false),
            }),
        };
    }

    private Alerts In(Alerts alerts) =>
        alerts.Command is { } command ? alerts with { Command = Arguments(command, new Place("/alerts", "alerts"), "command") } : alerts;

    private Group In(Group group, Place at) => group with
    {
        Resources = group.Resources.Changed((resource, i) => In(resource, new Place($"{at.Pointer}/resources/{i}", Owner(resource)))),
        Conditions = group.Conditions?.Changed((condition, i) => In(condition, at.Entry($"conditions/{i}", "condition " + condition.Name))),
        ClientCheck = InClientCheck(group.ClientCheck, at),
        Notify = group.Notify?.Changed((hook, i) => hook with
        {
            Command = Arguments(hook.Command, at.Entry($"notify/{i}", "notify " + Look(hook), $"notify {hook.On}"), "command"),
        }),
    };

    private Resource In(Resource resource, Place at) => ResourceDescriptor.Of(resource).WithSecrets(resource, new Fields(this, at));

    private NodeCondition In(NodeCondition condition, Place at) => condition switch
    {
        ScriptCondition script => script with { Command = Arguments(script.Command, at, "command") },
        ProcessCondition process => process with { Arguments = Arguments(process.Arguments, at, "arguments") },
        HttpCondition page => page with { Request = Text(page.Request, at, "request")! },
        CheckCondition full when MayHold(full.Check) => full with { Check = In(full.Check, at.Entry("check", "check")) },
        _ => condition,
    };

    private VirtualService In(VirtualService service, int index)
    {
        if (service.FallbackCommand is null && !MayHold(service.Check) && !MayHold(service.ClientCheck)
            && !service.RealServers.Any(server => MayHold(server.Check)))
            return service;
        var at = new Place($"/virtualServices/{index}", "service " + Short(service.Name));
        return service with
        {
            FallbackCommand = service.FallbackCommand is { } command ? Arguments(command, at, "fallbackCommand") : null,
            Check = In(service.Check, at.Entry("check", "check")),
            ClientCheck = InClientCheck(service.ClientCheck, at),
            RealServers = service.RealServers.Changed((server, i) =>
            {
                var address = $"{server.Address} {server.Port}";
                var place = at.Entry($"realServers/{i}/check", "server " + (server.Name ?? address), "server " + address);
                return MayHold(server.Check) ? server with { Check = In(server.Check!, place) } : server;
            }),
        };
    }

    private HealthCheck? InClientCheck(HealthCheck? check, Place owner) =>
        MayHold(check) ? In(check!, owner.Entry("clientCheck", "client check")) : check;

    private static bool MayHold(HealthCheck? check) =>
        check is not (null or { Password: null, Secret: null, Request: null, Command.Count: 0 });

    private HealthCheck In(HealthCheck check, Place at) => check with
    {
        Password = check.Password is null ? null : Found(at, "password")("", check.Password),
        Secret = check.Secret is null ? null : Found(at, "secret")("", check.Secret),
        Request = Text(check.Request, at, "request"),
        Command = Arguments(check.Command, at, "command"),
    };

    private SortedDictionary<string, string> In(IReadOnlyDictionary<string, string> parameters, Place owner, bool mounts)
    {
        var (changed, at) = (new SortedDictionary<string, string>(StringComparer.Ordinal), owner.Entry("parameters", "parameters"));
        foreach (var (name, value) in parameters)
        {
            changed[name] = Secrets.IsSecret(name) || _marked.Contains(new(owner.Key, name)) ? Found(at, name)("", value)
                : mounts && name == "options" ? MountOptions(value, at)
                : Text(value, at, name)!;
        }

        return changed;
    }

    private string? Text(string? text, Place at, string field) =>
        text is null ? null : Searched(InlineSecrets.InText(text, Found(at, field)), at, field);

    private string MountOptions(string options, Place at) =>
        Searched(InlineSecrets.InMountOptions(options, Found(at, "options")), at, "options");

    private IReadOnlyList<string> Arguments(IReadOnlyList<string> arguments, Place at, string field) =>
        InlineSecrets.InArguments(arguments, Found(at, field)).Changed((argument, _) => Searched(argument, at, field));

    private string Searched(string text, Place at, string field)
    {
        _searched?.Invoke(at, field, text);
        return text;
    }

    private Func<string, string, string> Found(Place at, string field) => (name, value) =>
    {
        var key = $"\n{Short(field)}\n{Short(name)}";
        return _change(new(JsonPointer.Append(at.Pointer, Short(field)), at.Key + key, at.Alias + key, value));
    };

    /// <summary>Documents come here before their rules are checked, when a name may still have megabytes.</summary>
    private static string Short(string name) => ProblemLimits.Cut(name, 200);

    /// <summary>The ways in which a field of one resource can hold a secret. Each returns the field's new value.</summary>
    internal readonly struct Fields(SecretPlaces places, Place at)
    {
        [return: NotNullIfNotNull(nameof(text))]
        public string? Text(string? text, string field) => places.Text(text, at, field);

        public IReadOnlyList<string> Arguments(IReadOnlyList<string> arguments, string field) => places.Arguments(arguments, at, field);

        public string? MountOptions(string? options) => options is null ? null : places.MountOptions(options, at);

        /// <param name="mounts">The parameter <c>options</c> holds mount options.</param>
        public SortedDictionary<string, string> Parameters(IReadOnlyDictionary<string, string> parameters, bool mounts) =>
            places.In(parameters, at, mounts);
    }

    internal readonly record struct Place(string Pointer, string Key, string Alias)
    {
        public Place(string pointer, string key)
            : this(pointer, key, key)
        {
        }

        public Place Entry(string path, string key, string? alias = null) =>
            new($"{Pointer}/{path}", $"{Key}\n{Short(key)}", $"{Alias}\n{Short(alias ?? key)}");
    }
}
