using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add vip</c> and <c>remove vip</c>.</summary>
internal static class VipVerbs
{
    public static PartVerb Add()
    {
        var address = PartVerb.Subject("address", "Such as 192.0.2.101/24 or 2001:db8::101/64.");
        var group = PartVerb.Text("--group", "name", "The group that it moves with. Default: the only one.");
        var newGroup = PartVerb.Text("--new-group", "name", "Create a group for it, so that it moves on its own.");
        var link = PartVerb.Text("--interface", "name", "Default: on each node, the one in the VIP's network.");
        var name = PartVerb.NameOption();
        var command = new Command("vip", "Add a virtual IP address.") { address, group, newGroup, link, name };
        return new(command, (args, draft) =>
        {
            if (args.GetValue(group) is not null && args.GetValue(newGroup) is not null)
                throw Draft.Mistake("Give either --group or --new-group.");
            var entry = Read(args.GetRequiredValue(address));
            if (draft.Vips().FirstOrDefault(vip => HasAddress(vip, entry.Text("address"))) is { } present)
                throw Draft.Refusal($"{entry.Text("address")} is already the VIP {present.Text("name")}.");
            entry.Put("interface", args.GetValue(link));
            entry.Put("name", args.GetValue(name));
            ResourceEdits.Append(GroupFor(draft, args.GetValue(group), args.GetValue(newGroup)), entry);
        });
    }

    public static PartVerb Remove()
    {
        var subject = PartVerb.Subject("vip", "Its address or name.");
        var command = new Command("vip", "Remove a virtual IP address. Its clients lose service.") { subject };
        return new(command, (args, draft) =>
        {
            var given = args.GetRequiredValue(subject);
            var vip = draft.Vips().FirstOrDefault(one => one.Text("name") == given || HasAddress(one, given.Split('/')[0]))
                ?? throw Draft.Refusal($"There is no VIP {given}. The cluster has: {Listed(draft)}.");
            var services = draft.Document.All("virtualServices").Where(service => HasAddress(service, vip.Text("address"))).ToList();
            if (services.Count > 0)
                throw Draft.Refusal($"First remove the virtual services on this VIP: {Draft.Names(services)}.");
            draft.NamedStop = new(ImpactKind.Vip, vip.Text("address"));
            RemoveResource(vip);
        });
    }

    public static string Listed(Draft draft) => Draft.Listed(draft.Vips().Select(vip => vip.Text("address")));

    public static bool HasAddress(JsonObject entry, string address) =>
        Addresses.Parse(address) is { } parsed && parsed.Equals(Addresses.Parse(entry.Text("address")));

    /// <summary>A group goes with its last resource.</summary>
    public static void RemoveResource(JsonObject resource)
    {
        var group = resource.Parent!.Parent!.AsObject();
        resource.Detach();
        if (!group.All("resources").Any())
            group.Detach();
    }

    private static JsonObject GroupFor(Draft draft, string? named, string? wantedNew)
    {
        if (draft.Document.All("groups").Any(group => group.Text("name") == wantedNew))
            throw Draft.Refusal($"The group {wantedNew} exists. Give --group {wantedNew}, or another name.");
        if (wantedNew is not null)
            return ResourceEdits.AddGroup(draft.Document, wantedNew);
        if (named is null && !ResourceEdits.Movable(draft.Topology()).Any())
            return ResourceEdits.AddGroup(draft.Document, "vip");
        return draft.MovableGroup(named);
    }

    private static JsonObject Read(string text)
    {
        var parts = text.Split('/', 2);
        var address = NamedHost.AddressIn(parts[0]);
        var entry = new JsonObject { ["kind"] = "ip", ["address"] = address.ToString() };
        if (parts is [_, var length])
        {
            entry["prefixLength"] = Addresses.PrefixLength(length, address.AddressFamily)
                ?? throw Draft.Mistake($"\"{length}\" is not a prefix length. Write the VIP as in 192.0.2.101/24.");
        }

        return entry;
    }
}
