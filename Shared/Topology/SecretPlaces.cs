namespace ClusterPortal.Shared.Topology;

/// <summary>
/// The one list of the places in a topology that can hold a secret. Hiding, restoring and redacting all use it, so they cannot disagree.
/// Webhooks are left to <see cref="Secrets.HideWebhook"/>, because they have no name to go by.
/// </summary>
public sealed class SecretPlaces
{
    private readonly Func<FoundSecret, string> _change;
    private readonly HashSet<(string Owner, string Parameter)> _marked = [];

    private SecretPlaces(Func<FoundSecret, string> change) => _change = change;

    /// <summary>The topology with each secret replaced by what <paramref name="change"/> returns.</summary>
    /// <param name="others">Other revisions. What they mark as secret is a secret here too.</param>
    public static ClusterTopology Rewrite(
        ClusterTopology topology, Func<FoundSecret, string> change, params ReadOnlySpan<ClusterTopology?> others)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var places = new SecretPlaces(change);
        places.Mark(topology);
        foreach (var other in others)
            places.Mark(other);
        return topology with
        {
            Groups = topology.Groups.Changed((group, i) => places.In(group, new Place($"/groups/{i}", "group " + Short(group.Name)))),
            VirtualServices = topology.VirtualServices.Changed(places.In),
            FenceDevices = topology.FenceDevices.Changed((device, i) => device with
            {
                Parameters = places.In(device.Parameters, new Place($"/fenceDevices/{i}", Owner(device)), mounts: false),
            }),
        };
    }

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

    private static string Owner(Resource resource) => "resource " + Short(resource.Name);

    private static string Owner(FenceDevice device) => "device " + Short(device.Name);

    private void Mark(ClusterTopology? topology)
    {
        foreach (var ocf in topology?.Groups.SelectMany(g => g.Resources).OfType<OcfResource>() ?? [])
            _marked.UnionWith(ocf.SecretParameters?.Select(name => (Owner(ocf), name)) ?? []);
        foreach (var device in topology?.FenceDevices ?? [])
            _marked.UnionWith(device.SecretParameters?.Select(name => (Owner(device), name)) ?? []);
    }

    private Group In(Group group, Place at) => group with
    {
        Resources = group.Resources.Changed((resource, i) => In(resource, new Place($"{at.Pointer}/resources/{i}", Owner(resource)))),
        Conditions = group.Conditions?.Changed((condition, i) => In(condition, at.Entry($"conditions/{i}", "condition " + condition.Name))),
        Notify = group.Notify?.Changed((hook, i) => hook with
        {
            Command = Arguments(hook.Command, at.Entry($"notify/{i}", $"notify {hook.On}"), "command"),
        }),
    };

    private Resource In(Resource resource, Place at) => resource switch
    {
        OcfResource ocf => ocf with { Parameters = In(ocf.Parameters, at, mounts: ocf.Type == "Filesystem") },
        FilesystemResource disk => disk with
        {
            Device = Text(disk.Device, at, "device")!,
            Options = disk.Options is null ? null : InlineSecrets.InMountOptions(disk.Options, Found(at, "options")),
        },
        LsbResource script => script with { Arguments = Arguments(script.Arguments, at, "arguments") },
        CommandResource command => command with
        {
            Start = Arguments(command.Start, at, "start"),
            Stop = Arguments(command.Stop, at, "stop"),
            Monitor = Arguments(command.Monitor, at, "monitor"),
        },
        VmResource machine => machine with
        {
            Hypervisor = Text(machine.Hypervisor, at, "hypervisor")!,
            MigrationUri = Text(machine.MigrationUri, at, "migrationUri"),
        },
        _ => resource,
    };

    private NodeCondition In(NodeCondition condition, Place at) => condition switch
    {
        ScriptCondition script => script with { Command = Arguments(script.Command, at, "command") },
        ProcessCondition process => process with { Arguments = Arguments(process.Arguments, at, "arguments") },
        _ => condition,
    };

    private VirtualService In(VirtualService service, int index)
    {
        if (service.FallbackCommand is null && !MayHold(service.Check) && !service.RealServers.Any(server => MayHold(server.Check)))
            return service;
        var at = new Place($"/virtualServices/{index}", "service " + Short(service.Name));
        return service with
        {
            FallbackCommand = service.FallbackCommand is { } command ? Arguments(command, at, "fallbackCommand") : null,
            Check = In(service.Check, at.Entry("check", "check")),
            RealServers = service.RealServers.Changed((server, i) =>
            {
                var address = $"{server.Address} {server.Port}";
                var place = at.Entry($"realServers/{i}/check", "server " + (server.Name ?? address), "server " + address);
                return MayHold(server.Check) ? server with { Check = In(server.Check!, place) } : server;
            }),
        };
    }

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
            changed[name] = Secrets.IsSecret(name) || _marked.Contains((owner.Key, name)) ? Found(at, name)("", value)
                : mounts && name == "options" ? InlineSecrets.InMountOptions(value, Found(at, name))
                : InlineSecrets.InText(value, Found(at, name));
        }

        return changed;
    }

    private string? Text(string? text, Place at, string field) => text is null ? null : InlineSecrets.InText(text, Found(at, field));

    private IReadOnlyList<string> Arguments(IReadOnlyList<string> arguments, Place at, string field) =>
        InlineSecrets.InArguments(arguments, Found(at, field));

    private Func<string, string, string> Found(Place at, string field) => (name, value) =>
    {
        var key = $"\n{Short(field)}\n{Short(name)}";
        return _change(new(JsonPointer.Append(at.Pointer, Short(field)), at.Key + key, at.Alias + key, value));
    };

    /// <summary>Documents come here before their rules are checked, when a name may still have megabytes.</summary>
    private static string Short(string name) => name.Length <= 200 ? name : name[..200];

    private readonly record struct Place(string Pointer, string Key, string Alias)
    {
        public Place(string pointer, string key)
            : this(pointer, key, key)
        {
        }

        public Place Entry(string path, string key, string? alias = null) =>
            new($"{Pointer}/{path}", $"{Key}\n{Short(key)}", $"{Alias}\n{Short(alias ?? key)}");
    }
}
