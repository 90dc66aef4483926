using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Chooses the kind of resource for a primitive. An OCF agent that no built-in kind can replace runs as it is.</summary>
internal sealed class PrimitiveKinds(ImportContext context)
{
    private readonly HashSet<string> _identities = new(StringComparer.Ordinal);

    public Resource? Of(Primitive primitive, string name, bool clone)
    {
        var resource = BuiltIn(primitive, name, clone);
        if (resource is not null && !_identities.Add(resource.Identity))
        {
            primitive.Element.Warn($"Another resource already manages {resource.Identity}. Stopping one of them affects the other.");
            resource = primitive.Agent.Class is "ocf" ? null : resource with { Exclusive = false };
        }

        if (resource is null && primitive.Agent.Class is "ocf")
            resource = Ocf(primitive, name);
        else if (primitive.Agent.Class is not ("ocf" or "heartbeat"))
            primitive.Parameters.Ignore(string.Join(' ', primitive.Parameters.Names),
                $"Pacemaker passes no parameters to such a resource.");
        if (resource is null)
            primitive.Element.Drop($"Resources of the class {primitive.Agent.Class} are not supported, so {primitive.Id} will not run.");
        return resource;
    }

    private Resource? BuiltIn(Primitive primitive, string name, bool clone)
    {
        var type = primitive.Agent.Type;
        if (type.Length == 0)
            primitive.Element.Place.Error($"{primitive.Id} needs a class and a type.");
        return primitive.Agent switch
        {
            { Class: "ocf", Provider: "heartbeat", Type: "IPaddr2" or "IPaddr" or "IPv6addr" } => Address(primitive, name, clone),
            { Class: "ocf", Provider: "heartbeat", Type: "Filesystem" } => Mount(primitive.Parameters, name, clone),
            { Class: "ocf", Provider: "heartbeat", Type: "VirtualDomain" } => Machine(primitive, name),
            { Class: "ocf" or "lsb" or "systemd" or "service" or "heartbeat", Type: "ldirectord" } => Director(primitive, name, clone),
            { Class: "systemd" or "service" } => new SystemdResource { Name = name, Unit = type },
            { Class: "upstart" } => Upstart(primitive, name),
            { Class: "lsb" } => new LsbResource { Name = name, Script = type },
            { Class: "heartbeat" } => new LsbResource
            {
                Name = name,
                Script = type,
                StatusWords = true,
                Arguments =
                    [.. Enumerable.Range(1, 20).Select(i => primitive.Parameters[$"{i}"]).TakeWhile(a => a is not null).OfType<string>()],
            },
            _ => null,
        };
    }

    private OcfResource Ocf(Primitive primitive, string name)
    {
        var resource = new OcfResource
        {
            Name = name,
            Provider = primitive.Agent.Provider,
            Type = primitive.Agent.Type,
            Parameters = primitive.Values(context, _ => true),
        };
        if (primitive.Agent.Type.Contains('/', StringComparison.Ordinal))
        {
            primitive.Element.Warn($"An agent cannot be named by its path. Install it in /usr/lib/ocf/resource.d/{resource.Provider}.");
            return resource with { Type = Path.GetFileName(resource.Type) };
        }

        return resource;
    }

    private static SystemdResource Upstart(Primitive primitive, string name)
    {
        primitive.Element.Warn($"Upstart is not supported. The systemd unit {primitive.Agent.Type} is used instead.");
        return new SystemdResource { Name = name, Unit = primitive.Agent.Type };
    }

    private IpResource? Address(Primitive primitive, string name, bool clone)
    {
        var values = primitive.Parameters;
        var given = (values["ip"] ?? values["ipv6addr"] ?? "").Trim();
        var address = Addresses.Parse(given) ?? Addresses.Parse(context.AddressOf(given) ?? "");
        var prefix = values["cidr_netmask"] ?? values["netmask"];
        var length = address is null || prefix is null ? null : Addresses.PrefixLength(prefix, address.AddressFamily);
        if (address is null && (given.Length == 0 || !given.Any(char.IsAsciiLetter)))
        {
            primitive.Element.Place.Error($"{primitive.Id} has no valid ip parameter.");
            return null;
        }

        if (address is null || clone || IPAddress.IsLoopback(address) || (prefix is { Length: > 0 } && length is null or 0)
            || values.Peek("network_namespace") is { Length: > 0 })
        {
            primitive.Element.Warn(
                $"{primitive.Id} cannot be a built-in VIP, so its OCF agent runs it, without the protection of a lease.");
            return null;
        }

        values.Ignore(
            "arp_interval arp_count_refresh arp_bg arp_sender send_arp_opts arp_mac flush_routes run_arping nodad ARP_INTERVAL_MS "
            + "ARP_REPEAT ARP_BACKGROUND ARP_NETMASK lvs_support clusterip_hash",
                $"The agent adds and announces addresses itself and does not need this setting.");
        values.Accept("unique_clone_address", "false");
        values.Accept("noprefixroute", "false");
        values.Accept("preferred_lft", "forever");
        var nic = values["nic"] is { Length: > 0 } named ? named.Split(':', 2) : null;
        var alias = values["iflabel"] is { Length: > 0 } label ? label : nic?.ElementAtOrDefault(1);
        if (alias is not null && (nic is null || nic[0].Length + alias.Length > 14))
            primitive.Element.Warn($"The label of {primitive.Id} is dropped: it needs nic, and at most 15 characters with it.");
        return new IpResource
        {
            Name = name,
            Address = address.ToString(),
            PrefixLength = length,
            Interface = nic?[0],
            Label = nic is not null && alias is not null && nic[0].Length + alias.Length <= 14 ? $"{nic[0]}:{alias}" : null,
            Broadcast = given.Contains(':', StringComparison.Ordinal) ? null : Addresses.Parse(values["broadcast"] ?? "")?.ToString(),
            ArpBurst = Math.Clamp(CibValues.Number(values["arp_count"]) ?? 5, 1, 60),
        };
    }

    private static FilesystemResource? Mount(CibSettings values, string name, bool clone)
    {
        var type = values["fstype"] is { Length: > 0 } given ? given : "auto";
        // The agent checks the disk before mounting only for some types, or if it is told to.
        var checks = values["run_fsck"] is "force" || (type is "ext2" && values["run_fsck"] is not "no");
        if (values["device"] is not { Length: > 0 } device || values["directory"] is not ['/', _, ..] directory || checks
            || (clone && type is "ext2" or "ext3" or "ext4" or "xfs" or "btrfs") || device is "none" or "tmpfs")
            return null;
        values.Ignore("fast_stop statusfile_prefix force_clones term_signals kill_signals signal_delay",
            $"The agent mounts and unmounts file systems itself and does not need this setting.");
        return new FilesystemResource
        {
            Name = name,
            Device = MountSource.Argument(device),
            Directory = directory,
            FsType = type,
            Options = values["options"] is { Length: > 0 } options ? options : null,
            ForceUnmount = CibValues.Boolean(values["force_unmount"]) is not false,
            Exclusive = type is not ("nfs" or "nfs4" or "cifs"),
        };
    }

    private static VmResource? Machine(Primitive primitive, string name)
    {
        var values = primitive.Parameters;
        if (values["config"] is not { Length: > 0 } config || config.Contains(' ', StringComparison.Ordinal))
            return null;
        values.Ignore("autoset_utilization_cpu autoset_utilization_host_memory autoset_utilization_hv_memory unset_utilization_cpu "
            + "unset_utilization_host_memory unset_utilization_hv_memory", $"Capacities count only with a placement-strategy.");
        foreach (var option in (string[])["force_stop", "save_config_on_stop", "sync_config_on_stop", "stateless", "start_resources"])
            values.Accept(option, "false");
        var machine = new VmResource
        {
            Name = name,
            Config = config,
            Hypervisor = values["hypervisor"] is { Length: > 0 } hypervisor ? hypervisor : "qemu:///system",
            AllowMigrate = primitive.Meta.Flag("allow-migrate") is true,
        };
        var transport = values["migration_transport"] is { Length: > 0 } given ? "+" + given : "";
        var user = values["migration_user"] is { Length: > 0 } login ? login + "@" : "";
        var usual = LiveMigration.TargetUri(machine, LiveMigration.NodePlaceholder);
        var uri = values["remoteuri"]?.Replace("%n", LiveMigration.NodePlaceholder, StringComparison.Ordinal) ?? usual.Replace(
            "+ssh://" + LiveMigration.NodePlaceholder,
            $"{transport}://{user}{LiveMigration.NodePlaceholder}{values["migration_network_suffix"]}", StringComparison.Ordinal);
        return machine.AllowMigrate && uri != usual && uri.Contains(LiveMigration.NodePlaceholder, StringComparison.Ordinal)
            ? machine with { MigrationUri = uri } : machine;
    }

    private DirectorResource? Director(Primitive primitive, string name, bool clone)
    {
        var file = primitive.Parameters["configfile"] ?? primitive.Parameters["1"] ?? "ldirectord.cf";
        primitive.Parameters.Pair("ldirectord");
        if (!context.LdirectordConfigs.Contains(FormatKinds.LastPart(file)) && context.LdirectordConfigs.Count != 1)
            primitive.Element.Warn(
                $"ldirectord's file {file} is not among the files, so its virtual services are missing. Import it too.");
        if (clone)
            primitive.Element.Warn($"The IPVS table is programmed where its VIP runs, not on every node.");
        return new DirectorResource { Name = name };
    }
}
