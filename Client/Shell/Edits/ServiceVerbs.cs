using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add service</c> and <c>remove service</c>: a virtual service of LVS, or a systemd unit that moves with a group.</summary>
internal sealed class ServiceVerbs
{
    private readonly ServiceOptions _balanced = new();
    private readonly Option<string?> _vip = PartVerb.Text("--vip", "address", "The VIP of a virtual service. Default: the only one.");
    private readonly Option<string?> _check = PartVerb.Text("--check", "check", "Of the real servers, such as /health. Default: tcp.");
    private readonly Option<string?> _group = PartVerb.Text("--group", "name", "The group of a unit. Default: the only one.");
    private readonly Option<string?> _name = PartVerb.NameOption();

    private readonly Option<bool> _stateless = new("--stateless")
    {
        Description = "The unit does no harm if two nodes run it for a moment, so a failover need not wait for fencing.",
    };

    public PartVerb Add()
    {
        var subject = new Argument<string?>("service")
        {
            Description = "PORT or VIP:PORT to balance, a name together with --port, or a systemd unit.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("service", "Balance a port over real servers with LVS, or run a systemd unit where the VIP is.")
        {
            subject, _balanced.Port, _balanced.Servers, _vip, _check, _balanced.Forwarding, _balanced.Scheduler, _group, _stateless, _name,
        };
        return new(command, (args, draft) =>
        {
            var text = args.GetValue(subject) ?? "";
            var isBalanced = Endpoint(text).Port is not null
                || Has(args, _balanced.Port, _balanced.Servers, _vip, _check, _balanced.Forwarding, _balanced.Scheduler);
            if (isBalanced)
                AddVirtualService(args, draft, text);
            else
                AddUnit(args, draft, text);
        });
    }

    public static PartVerb Remove()
    {
        var subject = PartVerb.Subject("service", "Its name, PORT, VIP:PORT or systemd unit.");
        var command = new Command("service", "Remove a virtual service or a unit. That stops it.") { subject };
        return new(command, (args, draft) =>
        {
            var service = Meant(draft, args.GetRequiredValue(subject));
            var isUnit = service["unit"] is not null;
            draft.NamedStop = new(isUnit ? ImpactKind.Resource : ImpactKind.Service, service.Text("name"));
            if (isUnit)
            {
                VipVerbs.RemoveResource(service);
                return;
            }

            service.Detach();
            ServiceHolder.Release(draft.Document, service.Text("name"));
        });
    }

    private static JsonObject Meant(Draft draft, string given)
    {
        var units = draft.Document.Resources().Where(resource => resource.Text("kind") == "systemd");
        var all = draft.Document.All("virtualServices").Concat(units).ToList();
        var meant = all.FindAll(one => one.Text("name") == given);
        if (meant.Count == 0)
            meant = all.FindAll(one => one.Text("unit") == UnitOf(given) || Listens(one, given));
        return meant switch
        {
            [var only] => only,
            [] => throw Draft.Refusal($"There is no service {given}. The cluster has: {Draft.Names(all)}."),
            _ => throw Draft.Mistake($"{given} means several services. Give one of their names or units: "
                + $"{Draft.Listed(meant.Select(one => (one["unit"] ?? one["name"])!.ToString()))}."),
        };
    }

    private static bool Listens(JsonObject service, string given)
    {
        var (address, portText) = Endpoint(given);
        if (ServiceOptions.ReadPort(portText ?? "") is not { } port || (int?)service["port"] != port.Number)
            return false;
        var namesProtocol = given.Contains('/', StringComparison.Ordinal);
        return (address is null || VipVerbs.HasAddress(service, address)) && (!namesProtocol || service.Text("protocol") == port.Protocol);
    }

    /// <summary>Each part is null unless the text has it.</summary>
    private static (string? Address, string? Port) Endpoint(string text)
    {
        if (ServiceOptions.ReadPort(text) is not null)
            return (null, text);
        Addresses.SplitPort(text, out var host, out var port);
        var isAddress = host.Length > 0 && (port is not null || Addresses.Parse(host) is not null);
        return (isAddress ? host : null, port);
    }

    private static string UnitOf(string text) => text.Contains('.', StringComparison.Ordinal) ? text : text + ".service";

    private static bool Has(ParseResult args, params Option[] options) => options.Any(one => args.GetResult(one) is { Implicit: false });

    private static string VipFor(Draft draft, string? given)
    {
        var vips = draft.Vips().Where(vip => given is null || vip.Text("name") == given || VipVerbs.HasAddress(vip, given)).ToList();
        return vips switch
        {
            [var only] => only.Text("address"),
            [] => throw Draft.Refusal($"First run \"add vip {given ?? "ADDRESS"}\". The VIPs are: {VipVerbs.Listed(draft)}."),
            _ => throw Draft.Mistake($"Name the VIP with --vip. The cluster has: {VipVerbs.Listed(draft)}."),
        };
    }

    private void AddVirtualService(ParseResult args, Draft draft, string text)
    {
        if (Has(args, _group, _stateless))
            throw Draft.Mistake("--group and --stateless are for a systemd unit. A virtual service belongs to the group of its VIP.");
        var (address, port) = Endpoint(text);
        if ((port is not null && Has(args, _balanced.Port)) || (address is not null && Has(args, _vip)))
            throw Draft.Mistake($"{text} already says where the service listens. Give its port and its VIP only once.");
        var name = text.Length > 0 && address is null && port is null ? text : null;
        if (port is null && !Has(args, _balanced.Port))
        {
            port = CheckServices.Port(name) is > 0 and var usual && name != "dns" ? usual.ToString(CultureInfo.InvariantCulture)
                : throw Draft.Mistake("Give the port, as in --port 443 or --port 53/udp.");
        }

        var service = _balanced.AddTo(draft, args, new()
        {
            Address = VipFor(draft, address ?? args.GetValue(_vip)),
            Port = port,
            Name = args.GetValue(_name) ?? name,
            Check = args.GetValue(_check),
        });
        if (!Has(args, _balanced.Servers))
            draft.NextSteps.Add($"Add its real servers: {draft.Program} add server ADDRESS --service {service.Text("name")}");
        draft.SuggestHostSetup("Directors and real servers must admit the port.");
    }

    private void AddUnit(ParseResult args, Draft draft, string text)
    {
        if (text.Length == 0 || Endpoint(text).Address is not null)
            throw Draft.Mistake("Give a port to balance or a systemd unit, as in \"add service 443\" or \"add service nginx\".");
        var unit = UnitOf(text);
        var entry = new JsonObject { ["kind"] = "systemd", ["unit"] = unit, ["exclusive"] = !args.GetValue(_stateless) };
        entry.Put("name", args.GetValue(_name));
        ResourceEdits.Append(draft.MovableGroup(args.GetValue(_group)), entry);
        draft.NextSteps.Add($"Only the cluster may start {unit} now, so run on each node: systemctl disable {unit}");
    }
}
