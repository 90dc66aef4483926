using System.CommandLine;
using System.Globalization;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>The options of a new virtual service, which <c>init</c> and <c>add service</c> share.</summary>
internal sealed class ServiceOptions
{
    public Option<string?> Port { get; } = PartVerb.Text("--port", "port", "Balance this port of the VIP with LVS, such as 80 or 53/udp.");

    public Option<string[]> Servers { get; } = new("--server")
    {
        HelpName = "server",
        Description = ServerVerbs.Forms + " Can be repeated.",
    };

    public Option<string?> Forwarding { get; } = ServerVerbs.ForwardingOption();

    public Option<string?> Scheduler { get; } = PartVerb.Text("--scheduler", "name", "Such as rr or sh. Default: wlc.");

    /// <summary>Null: the text is not PORT or PORT/PROTOCOL.</summary>
    public static (int Number, string Protocol)? ReadPort(string text)
    {
        var parts = text.ToLowerInvariant().Split('/', 2);
        var protocol = parts.ElementAtOrDefault(1) ?? "tcp";
        var isPort = ushort.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isPort && protocol is "tcp" or "udp" or "sctp" ? (number, protocol) : null;
    }

    public JsonObject AddTo(Draft draft, ParseResult args, Wanted wanted)
    {
        var topology = draft.Topology();
        var portText = wanted.Port ?? args.GetValue(Port) ?? "";
        var port = ReadPort(portText) ?? throw Draft.Mistake($"\"{portText}\" is not a port such as 80 or 53/udp.");
        var blank = new VirtualService { Name = "", Address = wanted.Address, Port = port.Number };
        var entry = JsonSerializer.SerializeToNode(blank, ContractJson.Default.VirtualService)!.AsObject();
        entry.Remove("name");
        entry["protocol"] = port.Protocol;
        entry.Put("name", wanted.Name);
        entry.Put("scheduler", args.GetValue(Scheduler));
        entry.Put("check", wanted.Check is { } check ? CheckText.AsServerCheck(check) : null);
        var service = ServiceEdits.Add(draft.Document, entry);

        var edits = new ServerEdits(topology);
        var family = Addresses.Parse(wanted.Address)?.AddressFamily ?? AddressFamily.InterNetwork;
        var picked = ServerVerbs.Read(edits, args.GetValue(Servers) ?? [], family);
        var method = ServerVerbs.Method(args.GetValue(Forwarding)) ?? ServiceEdits.UsualForwarding(topology);
        ServerEdits.GiveRoles(draft.Document, edits.AddTo(service, picked, new JsonObject { ["forwarding"] = method }));
        ServiceHolder.Assign(draft.Document, service, original: "");
        return service;
    }

    /// <summary>What each command finds out in its own way.</summary>
    internal sealed record Wanted
    {
        public required string Address { get; init; }

        /// <value>Null: as --port says.</value>
        public string? Port { get; init; }

        public string? Name { get; init; }

        public string? Check { get; init; }
    }
}
