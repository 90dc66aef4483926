using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Puts a drawn topology on the hosts of a real cluster. Its programs become a script that logs each stop.</summary>
internal sealed class RealTopologies(ClusterTopology real, string folder)
{
    /// <summary>Arguments: action, program, start time in milliseconds, fault. It takes a quarter of the simulated times.</summary>
    private const string Program = """
        #!/bin/sh
        here=$0.$2.$(ip netns identify $$)
        case $1 in
          start) case $4 in fails) exit 1 ;; never*) exit 0 ;; hangs) sleep 30 ;; esac
                 sleep "$(($3 / 4))e-3"; touch "$here" ;;
          stop) if [ -e "$here" ]; then echo >>"$0.stops.$2"; rm "$here"; fi ;;
          monitor) test -e "$here" && test "$4" != dies || exit 7 ;;
        esac
        """;

    private readonly string _program = LabJob.Script(folder, "program", Program);

    public static string NodeOf(string drawn) => $"{"abc"[drawn[1] - '1']}";

    public static string AddressOf(string drawn) => drawn.Replace("10.77.0.", "10.88.0.", StringComparison.Ordinal);

    public ClusterTopology Of(ClusterTopology drawn) => drawn with
    {
        Name = real.Name,
        Paths = real.Paths,
        Nodes = [.. drawn.Nodes.Zip(real.Nodes, (node, host) => node with { Name = host.Name, Addresses = host.Addresses })],
        Groups = [.. drawn.Groups.Select(group => group with
        {
            Resources = [.. group.Resources.Select(Of)],
            Preferences = [.. group.Preferences.Select(preference => preference with { Node = NodeOf(preference.Node) })],
        })],
        VirtualServices = [.. drawn.VirtualServices.Select(service => service with
        {
            Address = AddressOf(service.Address!),
            Check = new() { Type = CheckType.On },
        })],
    };

    public long Stops(string program) => new FileInfo($"{_program}.stops.{program}") is { Exists: true } log ? log.Length : 0;

    public bool Runs(string program) => Directory.EnumerateFiles(folder, $"program.{program}.*").Any();

    private Resource Of(Resource resource)
    {
        if (resource is IpResource vip)
            return vip with { Address = AddressOf(vip.Address), Interface = vip.Interface ?? "eth0" };
        if (resource is not OcfResource ocf)
            return resource;
        var fault = ocf.Parameters.GetValueOrDefault("fault", "none");
        string[] arguments = [ocf.Is(), ocf.Parameters["startMs"], fault, ocf.Parameters.GetValueOrDefault("version", "0")];
        return new CommandResource
        {
            Name = ocf.Name,
            Disabled = ocf.Disabled,
            Start = [fault == "missing" ? _program + "-missing" : _program, "start", .. arguments],
            Stop = [_program, "stop", .. arguments],
            Monitor = [_program, "monitor", .. arguments],
            StartTimeoutMs = 5_000,
            StopTimeoutMs = ocf.StopTimeoutMs,
            MonitorIntervalMs = 2_000,
        };
    }
}
