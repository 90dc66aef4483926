using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add server</c> and <c>remove server</c>: the real servers of a virtual service.</summary>
internal static class ServerVerbs
{
    public const string Forms = "A real server: ADDRESS, NAME=ADDRESS or a name that resolves, each with an optional :PORT.";

    public static Option<string?> ForwardingOption() =>
        PartVerb.Text("--forwarding", "method", "dr, nat or tun. Default: as the other real servers, or else dr.");

    public static PartVerb Add()
    {
        var servers = new Argument<string[]>("server") { Description = Forms, Arity = ArgumentArity.OneOrMore };
        var service = PartVerb.ServiceOption();
        var weight = new Option<int?>("--weight") { HelpName = "number", Description = "Its share. Default: as the last server's." };
        var forwarding = ForwardingOption();
        var command = new Command("server", "Add real servers to a virtual service, or change the weight of one that it has.")
        {
            servers, service, weight, forwarding,
        };
        return new(command, (args, draft) =>
        {
            var settings = new JsonObject();
            settings.Put("weight", args.GetValue(weight));
            settings.Put("forwarding", Method(args.GetValue(forwarding)));
            AddOrChange(draft, draft.Service(args.GetValue(service)), args.GetRequiredValue(servers), settings);
        });
    }

    public static PartVerb Remove()
    {
        var servers = new Argument<string[]>("server") { Description = "Its name or ADDRESS[:PORT].", Arity = ArgumentArity.OneOrMore };
        var service = PartVerb.Text("--service", "name", "The virtual service. Default: the only one that has the server.");
        var command = new Command("server", "Remove real servers. Their connections get the service's drainSeconds to end.")
        {
            servers, service,
        };
        return new(command, (args, draft) =>
        {
            var services = args.GetValue(service) is { } named ? [draft.Service(named)] : draft.Document.All("virtualServices").ToList();
            foreach (var given in args.GetRequiredValue(servers))
                Meant(draft, [.. services.SelectMany(one => one.All("realServers"))], given).Detach();
        });
    }

    /// <summary>The topology's word for a method; null if none is given.</summary>
    public static string? Method(string? typed) => typed is null ? null
        : FieldAdvice.Form(typeof(ForwardingMethod), typed) ?? throw Draft.Mistake($"--forwarding takes dr, nat or tun, not \"{typed}\".");

    /// <param name="family">Of the service, for names that have addresses of both.</param>
    public static List<JsonObject> Read(ServerEdits edits, IEnumerable<string> words, AddressFamily family) =>
    [
        .. words.SelectMany(word => word.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Distinct(StringComparer.Ordinal).Select(word => Read(edits, word, family)),
    ];

    private static JsonObject Read(ServerEdits edits, string word, AddressFamily family)
    {
        var parts = word.Split('=', 2);
        var name = parts.Length == 2 ? parts[0] : null;
        var endpoint = parts[^1];
        Addresses.SplitPort(endpoint, out var host, out var port);
        if (NamedHost.IsName(host))
        {
            var known = edits.Known.Find(one => one.Name == host);
            var address = known is null ? NamedHost.Resolve(host, family) : IPAddress.Parse(known.Address);
            var written = address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address}]" : address.ToString();
            endpoint = port is null ? written : $"{written}:{port}";
            name ??= known is null ? host : null;
        }

        var server = edits.Read(endpoint) ?? throw Draft.Mistake($"\"{word}\" is not a server such as 192.0.2.21 or web1=192.0.2.21:8080.");
        server.Put("name", name);
        return server;
    }

    private static void AddOrChange(Draft draft, JsonObject service, string[] words, JsonObject settings)
    {
        var edits = new ServerEdits(draft.Topology());
        var family = Addresses.Parse(service.Text("address"))?.AddressFamily ?? AddressFamily.InterNetwork;
        var defaults = ServerEdits.Defaults(service);
        Apply(settings, defaults);

        var fresh = new List<JsonObject>();
        foreach (var picked in Read(edits, words, family))
        {
            var present = service.All("realServers").Where(server => IsAt(server, picked.Text("address"), (int?)picked["port"])).ToList();
            present.ForEach(server => Apply(settings, server));
            if (present.Count == 0)
                fresh.Add(picked);
        }

        ServerEdits.GiveRoles(draft.Document, edits.AddTo(service, fresh, defaults));
        if (fresh.Count > 0)
            draft.SuggestHostSetup("A new real server gets clients when it is set up and passes its check.");
    }

    private static void Apply(JsonObject settings, JsonObject server)
    {
        server.Put("weight", settings["weight"]?.DeepClone());
        if (settings["forwarding"]?.ToString() is not { } method || method == server.Text("forwarding"))
            return;
        ServerEdits.SetForwarding(server, method);
        if (method != "masq")
            server.Remove("port");
    }

    /// <param name="port">Null: any.</param>
    private static bool IsAt(JsonObject server, string address, int? port)
    {
        var ownPort = (int?)server["port"] is > 0 and var own ? own : (int?)ServiceOf(server)["port"];
        return VipVerbs.HasAddress(server, address) && (port is null || port == ownPort);
    }

    private static JsonObject ServiceOf(JsonObject server) => server.Parent!.Parent!.AsObject();

    private static JsonObject Meant(Draft draft, List<JsonObject> servers, string given)
    {
        var meant = servers.FindAll(server => server.Text("name") == given);
        if (meant.Count == 0)
        {
            var ofNode = draft.Document.All("nodes").Where(node => node.Text("name") == given).SelectMany(node => node.All("addresses"));
            meant = servers.FindAll(server => ofNode.Any(own => IsAt(server, own.Text("address"), port: null)));
        }

        if (meant.Count == 0 && IPEndPoint.TryParse(given, out var endpoint))
        {
            Addresses.SplitPort(given, out var address, out _);
            meant = servers.FindAll(server => IsAt(server, address, endpoint.Port > 0 ? endpoint.Port : null));
        }

        var known = Draft.Listed(servers.Select(server => (server["name"] ?? server["address"])!.ToString()));
        var services = meant.Select(server => ServiceOf(server).Text("name")).Distinct(StringComparer.Ordinal).ToList();
        return meant switch
        {
            [var only] => only,
            [] => throw Draft.Refusal($"There is no real server {given}. There are: {known}."),
            _ when services.Count > 1 => throw Draft.Mistake($"Name the service with --service. {given} is in: {Draft.Listed(services)}."),
            _ => throw Draft.Mistake($"{given} is in the service several times. Give ADDRESS:PORT."),
        };
    }
}
