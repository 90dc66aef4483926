using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Starting and stopping resources, as an administrator would by hand.</summary>
internal static class ResourceSteps
{
    public static PlannedStep Start(Resource resource) => resource switch
    {
        IpResource ip => new($"RTM_NEWADDR {ip.Address}", "ip address add " + Address(ip)
            + (ip.Broadcast is { } broadcast ? " broadcast " + Word(broadcast) : "")
                + (ip.Label is { } label ? " label " + Word(label) : "")),
        RouteResource route => new($"RTM_NEWROUTE {route.Destination}",
            (route.Prepend is true ? "ip route prepend " : "ip route add ") + Line(RoutingText.Of(route).Split(' '))),
        RuleResource rule => new($"RTM_NEWRULE {rule.Name}", Rule("add", rule)),
        FilesystemResource disk => new($"mount {disk.Directory}",
            Line(["mount", "-t", disk.FsType, .. disk.Options is { } options ? (string[])["-o", options] : [],
                MountSource.Argument(disk.Device), disk.Directory])),
        SystemdResource unit => new($"start {unit.Unit}", Line(["systemctl", "start", unit.Unit])),
        LsbResource script => new($"start {script.Name}", Script(script, "start")),
        CommandResource command => new($"start {command.Name}", Line(command.Start)),
        VmResource vm => new($"start {vm.Name}", Line(["virsh", "-c", vm.Hypervisor, "create", vm.Config])),
        PrimaryResource role => new($"start {role.Name}", $"promote {role.Of}"),
        OcfResource ocf => new($"start {ocf.Name}", Ocf(ocf, "start")),
        _ => new($"start {resource.Name}", Line(["start", resource.Name])),
    };

    public static PlannedStep Stop(Resource resource) => resource switch
    {
        IpResource ip => new($"RTM_DELADDR {ip.Address}", "ip address del " + Address(ip)),
        RouteResource route => new($"RTM_DELROUTE {route.Destination}", "ip route del " + Line(RoutingText.Of(route).Split(' '))),
        RuleResource rule => new($"RTM_DELRULE {rule.Name}", Rule("del", rule)),
        FilesystemResource disk => new($"unmount {disk.Directory}", Line(["umount", disk.Directory])),
        SystemdResource unit => new($"stop {unit.Unit}", Line(["systemctl", "stop", unit.Unit])),
        LsbResource script => new($"stop {script.Name}", Script(script, "stop")),
        CommandResource command => new($"stop {command.Name}", Line(command.Stop)),
        VmResource vm => new($"stop {vm.Name}", Line(["virsh", "-c", vm.Hypervisor, "shutdown", vm.Name])),
        PrimaryResource role => new($"stop {role.Name}", $"demote {role.Of}"),
        OcfResource ocf => new($"stop {ocf.Name}", Ocf(ocf, "stop")),
        _ => new($"stop {resource.Name}", Line(["stop", resource.Name])),
    };

    public static PlannedStep Migrate(Resource machine, string node) =>
        new($"migrate {machine.Name}",
            Line(["virsh", "migrate", "--live", "--suspend", machine.Name, LiveMigration.TargetUri((VmResource)machine, node)]));

    public static PlannedStep Resume(Resource machine) => new($"resume {machine.Name}", $"virsh resume {machine.Name}");

    /// <summary>The agent looks for a script in heartbeat's folder first.</summary>
    private static string Script(LsbResource script, string verb) =>
        (script.Script.StartsWith('/') ? ""
            : "PATH=/etc/ha.d/resource.d:/etc/init.d:$PATH ") + Line([script.Script, .. script.Arguments, verb]);

    private static string Ocf(OcfResource ocf, string verb) => Line(
    [
        "env", "OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=" + ocf.Name, .. ocf.Parameters.Select(p => $"OCF_RESKEY_{p.Key}={p.Value}"),
        $"/usr/lib/ocf/resource.d/{ocf.Provider}/{ocf.Type}", verb,
    ]);

    private static string Line(IEnumerable<string> words) => string.Join(' ', words.Select(Word));

    /// <summary>Quoted so that a shell passes it on unchanged.</summary>
    private static string Word(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_./:=,+@%".Contains(c, StringComparison.Ordinal))
        ? text
        : $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static string Address(IpResource ip) =>
        string.Create(CultureInfo.InvariantCulture, $"{ip.Address}/{ip.PrefixLength ?? (ip.Address.Contains(':', StringComparison.Ordinal) ? 128 : 32)}{(ip.Interface is { } device ? " dev " + Word(device) : "")}");

    private static string Rule(string verb, RuleResource rule) =>
        $"ip {(RoutingText.IsIpv6(rule) ? "-6 " : "")}rule {verb} {Line(RoutingText.Of(rule).Split(' '))}";
}
