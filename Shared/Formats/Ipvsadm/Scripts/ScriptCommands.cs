using System.Collections.Frozen;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Common.Shell;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Scripts;

/// <summary>What becomes of the commands of an LVS script other than ipvsadm. That depends on whether it is a director's.</summary>
internal sealed class ScriptCommands
{
    private static readonly FrozenSet<string> Harmless = (
        "echo printf logger touch rm sleep usleep modprobe lsmod arping grep egrep which type command cat date clear set cd wc awk cut "
            + "head tail "
        + "success failure echo_success echo_failure action functions log_daemon_msg log_end_msg log_success_msg log_failure_msg "
            + "rc_status "
        + "yum apt apt-get dnf rpm dpkg chkconfig ipvsadm-save ping curl netstat trap umask ulimit . source")
            .Split(' ').ToFrozenSet(StringComparer.Ordinal);

    private readonly List<ShellCall> _calls = [];

    public bool? Take(ShellCall call)
    {
        _calls.Add(call);
        return call.Program is "echo" or "printf" or "touch" or "modprobe" or "sysctl" or "logger" or "which"
            || Address(call) is not null ? true : null;
    }

    /// <returns>The director's addresses.</returns>
    public List<IpResource> Finish(bool isDirector)
    {
        var addresses = new List<IpResource>();
        foreach (var call in _calls)
        {
            var setting = call.Program is "sysctl"
                ? Array.Find(call.Arguments, a => a.Contains('=', StringComparison.Ordinal))?.Split('=')[0] : call.Output;
            if (IsHarmless(call, setting))
                call.Line.Ignored($"Configures nothing on start.");
            else if (!isDirector)
                call.Line.Ignored(
                    $"Sets up a real server. Keep this script there, unless the server runs an agent with the role real-server.");
            else if (Address(call) is { } address)
                Add(addresses, address, call.Line);
            else if (setting is not null && (setting.EndsWith("ip_forward", StringComparison.Ordinal)
                || setting.EndsWith("send_redirects", StringComparison.Ordinal)))
                call.Line.Translated($"The agent sets {setting} itself where the forwarding method needs it.");
            else
                call.Line.Warning(1,
                    $"{Shown(setting ?? call.Program)} is not imported. If the director needs it, keep it in a boot script.");
        }
        return addresses;
    }

    private static string Shown(string text) => text.Replace(ShellVariables.Unknown, "…", StringComparison.Ordinal);

    private static bool IsHarmless(ShellCall call, string? setting) => setting is not null
        ? setting.StartsWith("/var/", StringComparison.Ordinal) || setting.StartsWith("/tmp/", StringComparison.Ordinal)
        || setting.Contains("ipvsadm", StringComparison.Ordinal)
        : Harmless.Contains(call.Program)
        || (call.Program, call.Arguments) is ("route", ["add", "-host", _, "dev", _] or ["add", "-host", _, _] or ["-n"])
            or ("ifconfig", [] or [_] or [_, "down"]) or ("sysctl", _) or ("service",
                ["ipvsadm", ..]) or ("systemctl", [_, "ipvsadm" or "ipvsadm.service"]);

    private static void Add(List<IpResource> addresses, IpResource address, SourceLine line)
    {
        if (address.Interface is "lo" or "tunl0")
        {
            line.Warning(1, $"A director holds {address.Address} on the interface that has a route to it, not on {address.Interface}.");
            return;
        }
        addresses.Add(address);
        line.Translated($"The director's group holds {address.Address}, on {address.Interface} unless the other files say otherwise.");
    }

    /// <summary><c>ifconfig eth0:0 ADDRESS [netmask MASK]</c> or <c>ip address add ADDRESS/LENGTH dev eth0</c>.</summary>
    private static IpResource? Address(ShellCall call)
    {
        var words = call.Arguments.SkipWhile(w => w is "-4" or "-6").ToArray();
        string? After(params string[] names) =>
            Array.FindIndex(words, names.Contains) is >= 0 and var at ? words.ElementAtOrDefault(at + 1) : null;
        var (device, label) = (call.Program, words) switch
        {
            // Without an alias, ifconfig sets the node's own address.
            ("ifconfig", [var name, ..]) when name.Contains(':', StringComparison.Ordinal) || name is "tunl0" => (name, name),
            ("ip", [['a', ..], "add" or "a" or "replace", ..]) => (After("dev"), After("label")),
            _ => (null, null),
        };
        var place = words.Index().Where(w => w.Index > 0 && words[w.Index - 1] is not ("netmask" or "broadcast" or "brd"))
            .Select(w => w.Item.Split('/')).FirstOrDefault(p => Addresses.Parse(p[0]) is not null);
        if (device is null || place is null || Array.Exists(words, ShellVariables.IsUnknown) || words[^1] == "down")
            return null;
        var address = Addresses.Parse(place[0])!;
        return new IpResource
        {
            Name = "",
            Address = address.ToString(),
            PrefixLength = (place.ElementAtOrDefault(1) ?? After("netmask")) is { } mask
                ? Addresses.PrefixLength(mask, address.AddressFamily) : null,
            Interface = device.Split(':')[0],
            Label = label is { Length: <= 15 } && label.Contains(':', StringComparison.Ordinal) ? label : null,
        };
    }
}
