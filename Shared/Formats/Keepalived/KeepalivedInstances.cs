using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads vrrp_instance blocks. The order of their lines does not matter.</summary>
internal static class KeepalivedInstances
{
    private static readonly string[] Settings =
    [
        "state", "interface", "virtual_router_id", "priority", "advert_int", "version", "down_timer_adverts", "nopreempt", "preempt",
        "preempt_delay", "unicast_src_ip", "mcast_src_ip", "dont_track_primary",
    ];

    private static readonly string[] Taken =
    [
        .. Settings, "unicast_peer", "virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes",
        "virtual_rules", "authentication",
        .. KeepalivedTracking.Keywords,
    ];

    public static VrrpInstance Read(Statement block, KeepalivedFile file)
    {
        block.Line.Translated($"Group of {block.Value}'s addresses.");
        if (block.Value.Length == 0)
            block.Line.Error(block.Column, $"vrrp_instance needs a name: vrrp_instance VI_1 {{.");
        var instance = new VrrpInstance(file, block)
        {
            RouterId = block.Last("virtual_router_id")?.Number(1, 255),
            Interface = block.Last("interface") is { } named ? KeepalivedAddresses.Interface(named, named.Value) : null,
            TracksInterface = block.Find("dont_track_primary") is null,
            StartsAsMaster = block.Last("state")?.Value == "MASTER",
            DownAdverts = block.Last("down_timer_adverts")?.Number(1, 100) ?? file.Globals.DownAdverts,
        };
        instance.Priority = block.Last("priority")?.Number(1, 255) ?? (instance.StartsAsMaster ? VrrpInstance.Owner : 100);
        foreach (var statement in block.Block)
            Take(instance, statement);
        foreach (var statement in block.Block.Where(s => s.Name is "use_vmac" or "use_ipvlan"))
        {
            if (!KeepalivedVirtualMac.Apply(instance, statement))
                KeepalivedDirectives.Other(statement, Taken);
        }

        Preemption(instance, block);
        Adverts(instance, block);
        var entries = block.Block.Where(s => s.Name == "virtual_ipaddress").SelectMany(s => s.Block).ToList();
        if (!instance.Vips.Any() && entries is [var entry, ..])
            entry.Line.Error(entry.Words[0].Column, $"{entry.Name} is not a valid address with a prefix length.");
        else if (!instance.Vips.Any())
            block.Line.Warning(block.Column, $"{block.Value} has no virtual_ipaddress.");
        return instance;
    }

    private static void Take(VrrpInstance instance, Statement statement)
    {
        switch (statement.Name)
        {
            case "state" when statement.Value is not ("MASTER" or "BACKUP"):
                statement.Invalid();
                break;
            case "unicast_src_ip" or "mcast_src_ip":
                instance.Source = KeepalivedValues.Host(statement.Value)?.ToString();
                if (instance.Source is null)
                    statement.Invalid();
                statement.Line.Applied($"This node's own address.");
                break;
            case "virtual_router_id":
                statement.Line.Translated($"Only pairs the instances of the files. The agents do not speak VRRP.");
                break;
            case "unicast_peer":
                statement.Line.Applied($"The other nodes.");
                statement.Entries().ForEach(peer => Peer(instance, peer));
                break;
            case "virtual_ipaddress" or "virtual_ipaddress_excluded" or "virtual_routes" or "virtual_rules":
                statement.Line.Applied($"Resources of the group.");
                statement.Entries().ForEach(entry => Resource(instance, statement.Name, entry));
                break;
            case "authentication" or "auth_hmac":
                statement.Block.Where(s => s.Name is not ("auth_type" or "auth_pass")).ToList().ForEach(s => s.Hide());
                statement.Ignore($"The secret is not imported: a new 256-bit HMAC-SHA-256 key is generated.");
                break;
            case "lvs_sync_daemon_interface" when KeepalivedValues.IsInterface(statement.Value):
                instance.File.Globals.Daemon ??= (statement, instance.Name);
                statement.Line.Applied($"A setting of the group.");
                break;
            case "use_vmac" or "use_ipvlan": // after the addresses, which may follow it
                break;
            case var name when Settings.Contains(name, StringComparer.Ordinal):
                statement.Line.Applied($"A setting of the group.");
                break;
            default:
                if (!instance.Tracking.Take(statement))
                    KeepalivedDirectives.Other(statement, Taken);
                break;
        }
    }

    private static void Resource(VrrpInstance instance, string list, Statement entry)
    {
        Resource? resource = list switch
        {
            "virtual_routes" => KeepalivedRoutes.Route(entry),
            "virtual_rules" => KeepalivedRoutes.Rule(entry, instance.File),
            _ => KeepalivedAddresses.Vip(entry, instance, advertised: list == "virtual_ipaddress"),
        };
        if (resource is not null)
            instance.Resources.Add((resource, entry));
    }

    private static void Peer(VrrpInstance instance, Statement entry)
    {
        entry.Line.Applied($"A node of the cluster.");
        if (KeepalivedValues.Host(entry.Name) is { } address)
            instance.Peers.Add((address.ToString(), entry));
        else
            entry.Line.Error(entry.Words[0].Column, $"{entry.Name} is not an IP address.");
        if (entry.Words.Count > 1 && entry.Value is not ("min_ttl" or "max_ttl"))
            entry.Line.Warning(entry.Column, WarningKind.AsBefore,
                $"Like keepalived, the import reads only the first entry of this line.");
    }

    /// <summary>keepalived clears nopreempt and preempt_delay where they contradict other settings.</summary>
    private static void Preemption(VrrpInstance instance, Statement block)
    {
        var strict = block.Last("strict_mode")?.IsOn() ?? instance.File.Globals.Strict;
        // Strict mode turns the state into BACKUP unless the node owns the addresses.
        var cleared = instance.Priority == VrrpInstance.Owner || (instance.StartsAsMaster && !strict);
        var never = block.Block.FindLast(s => s.Name is "nopreempt" or "preempt") is { Name: "nopreempt" } line ? line : null;
        var delay = block.Last("preempt_delay");
        var delayMs = delay?.Milliseconds(zero: true, mostSeconds: 1_000) ?? 0;
        if (never is not null && cleared)
            never.Lose(WarningKind.AsBefore,
                $"keepalived ignores this with state MASTER or priority 255, and so does the import: "
                + $"this node takes the group from one with a lower priority.");
        else if (never is not null)
            instance.Failback = new Failback { Mode = FailbackMode.Off };
        else if (delayMs > 0 && (cleared || strict))
            delay!.Lose(WarningKind.AsBefore,
                $"keepalived ignores this with state MASTER, priority 255 or strict mode, and so does the import.");
        else if (delayMs > 0)
            instance.Failback = new Failback { Mode = FailbackMode.After, AfterMs = delayMs };
    }

    private static void Adverts(VrrpInstance instance, Statement block)
    {
        var version = block.Last("version")?.Number(2, 3) ?? instance.File.Globals.Version;
        if (block.Last("advert_int") is not { } advert || advert.Milliseconds(mostSeconds: 255) is not { } interval)
            return;
        instance.AdvertMs = Math.Max(10, interval);
        if (version == 2 && !instance.IsIpv6 && interval % 1_000 != 0)
        {
            instance.AdvertMs = Math.Max(1, (interval + 500) / 1_000) * 1_000;
            advert.Line.Warning(advert.Column, WarningKind.AsBefore,
                $"VRRP version 2 has only whole seconds. Like keepalived, the import rounds this value.");
        }
    }
}
