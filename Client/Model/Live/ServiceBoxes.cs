using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The virtual services and their real servers on the traffic's path.</summary>
internal sealed class ServiceBoxes(ClusterStatus status, DateTimeOffset now)
{
    private readonly ClusterView _view = ClusterView.Of(status, now);

    private IEnumerable<string> LostOwners => _view.Moves.Where(move => move.Cause == OrderCause.NodeLost).Select(move => move.From);

    public List<PathBox> Services() => [.. ServiceSums.Of(status, now).Where(sum => sum.Row.Declared is not null).Select(Service)];

    /// <summary>Only the declared ones, so that a fallback does not displace them.</summary>
    public List<PathBox> Servers(ServiceSum service)
    {
        var declared = service.Row.Declared!;
        var hosts = new ServerNodes(status.Topology);
        var lost = LostNodes().ToHashSet(StringComparer.Ordinal);
        var away = _view.Problems.Where(ProblemWords.IsPlannedAbsence).Select(one => one.Subject).ToHashSet(StringComparer.Ordinal);
        var hasDirector = Directors(declared).Count > 0;
        return [.. service.Row.Servers.Zip(declared.RealServers, Server)];

        PathBox Server(ServerRow server, RealServer entry)
        {
            var state = StateOf(server, hasDirector, lost.Contains(hosts.Of(entry) ?? ""));
            if (server.IsOutOfService || away.Contains(hosts.Of(entry) ?? ""))
                state = new("warn", "Node_out-of-service");
            var address = entry.Port == 0 || entry.Port == declared.Port ? entry.Address : server.Remote;
            return new(server.Remote, Phrase.Name(server.Name ?? address), state, BoxSize.OneLine)
            {
                Section = "services/" + Uri.EscapeDataString(declared.Name),
                Subject = new PathServer(declared.Name, server, service.ShareOf(server)),
                Rate = hasDirector ? server.Rate : 0,
                Sources = [new(declared.Name, FlowOf(state.Grade, hasDirector && server.Why is null))],
            };
        }
    }

    private static Flow FlowOf(string grade, bool isUsed)
    {
        if (grade == "bad")
            return Flow.Broken;
        return isUsed ? Flow.Carries : Flow.Idle;
    }

    private PathBox Service(ServiceSum service)
    {
        var row = service.Row;
        var directors = Directors(row.Declared!);
        return new(row.Name, Phrase.Name(row.Name), new(service.Grade, Phrase.Name(row.Summary)), BoxSize.ThreeLines)
        {
            Icon = row.Icon,
            Section = "services/" + Uri.EscapeDataString(row.Name),
            Subject = service,
            Rate = directors.Count > 0 ? service.Rate : 0,
            Sources = directors.ConvertAll(node => new PathSource(node, FlowOf(service.Grade, row.Fresh))),
        };
    }

    /// <summary>During a move the nodes' reports contradict each other, so only the move counts.</summary>
    private IEnumerable<string> LostNodes()
    {
        if (_view.Moves.Count > 0)
            return LostOwners;
        return _view.Problems.Where(one => one.Code is ProblemCode.NodeLost or ProblemCode.NodePartitioned).Select(one => one.Subject);
    }

    private List<string> Directors(VirtualService service)
    {
        var owners = _view.Group(service.Group ?? "")?.Owners ?? [];
        var holders = service.Address is { } vip ? _view.HoldersOf(vip) : owners;
        return [.. holders.Except(LostOwners, StringComparer.Ordinal)];
    }

    private BoxState StateOf(ServerRow server, bool hasDirector, bool isOnLostNode) => server switch
    {
        { Grade: "bad" } when isOnLostNode => new("bad", "Path_NodeLost"),
        _ when isOnLostNode => new("warn", "Path_NodeLost"),
        { State: "unknown" } when _view.Moves.Count > 0 => new("waiting", "Path_NoTraffic"),
        { State: "up" or "idle" } when !hasDirector => new("waiting", "Path_NoTraffic"),
        { State: "down", Check.FailsSelfTest: true } => new("bad", "Path_FailsSelfTest"),
        { State: "down" } => new("bad", "Path_CheckFails"),
        { State: "up", Rate: > 0 } => new("good", new Phrase("Path_Rate", ("n", Ages.Short(server.Rate)))),
        _ => new(server.Grade, "Server_" + server.State),
    };
}
