using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>Corrects what the tests show about a VIP by what its owners see of the clients' own connections.</summary>
internal sealed class OwnerTraffic(ClusterView view, IReadOnlyList<(NodeReport Owner, TrafficReport Port)> seen)
{
    /// <summary>Clients get what the test does not. A proxy without servers completes connections too, but sends only an error.</summary>
    /// <param name="isGuess">The clients may use another port than the test.</param>
    public bool Contradicts(VipObservation failure, bool isGuess = false) =>
        failure.Test != ClientTest.Check || failure.Failure.MayBeFirewall()
        ? At(isGuess ? null : failure.Port).Any(one => one.Port is { Completes: true, Stalls: false })
        : At(failure.Port).Any(one => one.Port is { Delivers: true, Stalls: false });

    /// <summary>The status as the clients' connections alone show it.</summary>
    public ServedStatus Served(ServedStatus status, Sentence message) => status with
    {
        State = ServedState.Served,
        Evidence = ServedEvidence.Traffic,
        At = seen.Max(one => view.OnPortalClock(one.Owner, one.Owner.At)),
        Message = Sentence.Text(message),
    };

    /// <param name="port">Null: any.</param>
    /// <param name="services">The VIP's virtual services. Stalls on their ports are theirs, and no second fault of the VIP.</param>
    public ServedStatus CorrectVip(ServedStatus tested, int? port, IEnumerable<VirtualService> services)
    {
        if (seen.Count == 0)
            return tested;
        var balanced = services.Where(HasTraffic).Select(service => service.Port).ToHashSet();
        var stalls = At(port).Where(one => one.Port.Stalls && !balanced.Contains(one.Port.Port) && !balanced.Contains(0));
        // Stalls alone may be a SYN flood, and a check that passes shows that the service answers.
        var isDown = tested.Evidence is not (ServedEvidence.Check or ServedEvidence.HealthPath)
            && stalls.Any(one => one.Port.Unanswered == true);
        return Correct(tested, port, [.. stalls], whenNoneCompletes: isDown ? ServedState.NotServed : ServedState.Unverified);
    }

    public ServedStatus CorrectService(ServedStatus tested, VirtualService service)
    {
        if (!HasTraffic(service))
            return tested;
        int? port = service.Port > 0 ? service.Port : null;

        // The stalls of a real server that has left the table are history.
        var stalls = At(port).Where(one => one.Port.Stalls && !HasLeft(service, one.Port.RealServer));
        return Correct(tested, port, [.. stalls], whenNoneCompletes: ServedState.NotServed);
    }

    private static bool HasTraffic(VirtualService service) => service is { Protocol: IpvsProtocol.Tcp, Fwmark: null };

    private static ServedStatus Failing(ServedStatus tested, ServedState state, List<string> owners, ServedFault fault, Sentence why) =>
        tested with
        {
            State = state,
            Evidence = null,
            FailsFor = owners,
            LossyFor = [],
            Since = null,
            Fault = fault,
            Message = Sentence.Text(why),
        };

    private bool HasLeft(VirtualService service, string? server) =>
        server is not null && view.HealthOf(service.Name).StateOf(server) == CheckState.Down;

    private ServedStatus Correct(
        ServedStatus tested, int? port, List<(NodeReport Owner, TrafficReport Port)> stalls, ServedState whenNoneCompletes)
    {
        if (seen.Count == 0 || tested.State == ServedState.NotServed)
            return tested;
        if (Owners(port: null, one => one.LostRoute is not null) is [_, ..] cutOff)
        {
            var state = seen.Any(one => one.Port.Completes) ? ServedState.Unverified : ServedState.NotServed;
            return Failing(tested, state, cutOff, ServedFault.NoRoute, $"{Some(cutOff)} has no route to the clients.");
        }

        var completing = Owners(port, one => one.Completes);
        if (stalls.Count > 0)
            return Stalled(tested, stalls, someComplete: completing.Count > 0, whenNoneCompletes);
        return tested is { State: ServedState.Unverified, FailsFor.Count: 0 } && completing.Count > 0
            ? Served(tested with { AnsweredFor = completing }, $"Clients complete connections, as seen by {Some(completing)}.")
            : tested;
    }

    private ServedStatus Stalled(
        ServedStatus tested, List<(NodeReport Owner, TrafficReport Port)> stalls, bool someComplete, ServedState whenNoneCompletes)
    {
        List<string> owners = [.. stalls.Select(one => one.Owner.Node).Distinct(StringComparer.Ordinal)];
        var endpoints = stalls.Select(one => one.Port.RealServer).OfType<string>().Distinct(StringComparer.Ordinal);
        List<string> servers = [.. endpoints.Select(Name)];
        var wholePortStalls = stalls.Exists(one => one.Port.RealServer is null);
        if (!someComplete && wholePortStalls && whenNoneCompletes == ServedState.NotServed)
        {
            return Failing(tested, ServedState.NotServed, owners, ServedFault.Stalls, stalls.Exists(one => one.Port.Unanswered == true)
                ? (Sentence)$"The service on {Some(owners)} answers no request of its clients."
                : $"Clients keep connecting, but no connection completes, as seen by {Some(owners)}.");
        }

        var why = servers.Count > 0
            ? (Sentence)$"The connections that {Some(owners)} gives to {Some(servers)} stall."
            : $"Many connections of clients stall, as seen by {Some(owners)}.";
        var named = tested with { StalledServers = servers };
        return someComplete
            ? Served(named with { LossyFor = owners, FailsFor = [], Fault = ServedFault.Stalls }, why)
            : Failing(named, ServedState.Unverified, owners, ServedFault.Stalls, why);
    }

    /// <summary>For example <c>web2 (192.0.2.22:80)</c>.</summary>
    private string Name(string endpoint)
    {
        var topology = view.Status.Topology;
        var server = topology.VirtualServices
            .SelectMany(service => service.RealServers.Where(one => IpvsCompiler.ServerName(service, one) == endpoint)).FirstOrDefault();
        var name = server is null ? null : server.Name ?? new ServerNodes(topology).Of(server);
        return name is null ? endpoint : $"{name} ({endpoint})";
    }

    private IEnumerable<(NodeReport Owner, TrafficReport Port)> At(int? port) => seen.Where(one => port is null || one.Port.Port == port);

    private List<string> Owners(int? port, Func<TrafficReport, bool> shows) =>
        [.. At(port).Where(one => shows(one.Port)).Select(one => one.Owner.Node).Distinct(StringComparer.Ordinal)];
}
