using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>The problem server-down: one for a machine, however many services and ports it has.</summary>
internal sealed class DownServers(ClusterView view)
{
    private readonly ServerMachines _machines = ServerMachines.Of(view.Status.Topology);

    private readonly ILookup<string, bool> _drains = view.Status.Topology.VirtualServices
        .SelectMany(service => service.RealServers.Select(one => (Endpoint: IpvsCompiler.ServerName(service, one), one.Drain)))
        .ToLookup(one => one.Endpoint, one => one.Drain, StringComparer.Ordinal);

    /// <summary>A port that is drained or fails only the self-test stays apart, because its severity or its remedy differs.</summary>
    public static IEnumerable<Finding> Of(ClusterView view, IEnumerable<(NodeReport Report, CheckReport Check)> failed)
    {
        var endpoints = failed.GroupBy(found => found.Check.RealServer, StringComparer.Ordinal).ToList();
        if (endpoints.Count == 0)
            return [];
        var rule = new DownServers(view);
        return endpoints.Select(checks => rule.PortOf(checks.Key, [.. checks]))
            .GroupBy(port => (Machine: port.Machine?.Address.ToString() ?? port.Endpoint, port.IsDrained, port.FailsSelfTest))
            .Select(alike => rule.FindingOf([.. alike]));
    }

    private DownPort PortOf(string endpoint, List<(NodeReport Report, CheckReport Check)> checks) =>
        new(endpoint, _machines.At(endpoint), IsDrained: _drains.Contains(endpoint) && _drains[endpoint].All(drain => drain), checks);

    /// <summary>A server that is drained may be stopped on purpose.</summary>
    private Finding FindingOf(List<DownPort> ports)
    {
        var lead = Lead(ports);
        var checks = ports.SelectMany(port => port.Checks).ToList();
        var service = lead.Check.Service;
        return new(ProblemCode.ServerDown, lead.IsDrained ? Info : Warning, SubjectKind.RealServer, lead.Endpoint,
            Message(lead, ports), Remedy(lead))
        {
            OtherSubjects = [.. ports.Select(port => port.Endpoint).Where(endpoint => endpoint != lead.Endpoint)],
            Nodes = [.. checks.Select(found => found.Report.Node).Distinct(StringComparer.Ordinal)],
            Since = checks.Min(found => view.OnPortalClock(found.Report, found.Check.Since)),
            Data =
            [
                ("service", service), ("reason", lead.FailsSelfTest ? OperationKind.SelfTest : null),
                ("machine", ports.Count > 1 ? lead.Machine!.Name : null),
            ],
            Action = lead.FailsSelfTest
                ? new(OperationKind.SelfTest, Service: service)
                : new(OperationKind.RunCheck, Service: service, RealServer: lead.Endpoint),
            Suspects = lead.Machine is { IsNode: true } node ? Absence(node.Name) : [],
            EndsWithCause = true,
        };
    }

    private Sentence Remedy(DownPort lead) => lead switch
    {
        { FailsSelfTest: true } => ProblemRemedies.PrepareServer,
        { Machine: { IsNode: false, IsDrained: true } away } => ProblemRemedies.ReturnToService(away.Name),
        _ when PassesElsewhere(lead) => ProblemRemedies.ReachServers(lead.Director.Node),
        _ => ProblemRemedies.StartServer,
    };

    private bool PassesElsewhere(DownPort port) => view.Deciding.Any(other => other.Checks.Any(check => Contradicts(other, check, port)));

    /// <summary>Directors notice a failure or a return up to one check apart, so the two results must overlap in time.</summary>
    private bool Contradicts(NodeReport other, CheckReport check, DownPort port)
    {
        if (check.State != CheckState.Up || check.RealServer != port.Endpoint || check.Service != port.Check.Service)
            return false;
        var failingFrom = view.OnPortalClock(port.Director, port.Check.Since) - TimeSpan.FromMilliseconds(port.Check.DurationMs);
        var hasPassedSinceFailure = view.OnPortalClock(other, check.At) > failingFrom;
        var hasFailedSincePassing = view.OnPortalClock(port.Director, port.Check.At) > view.OnPortalClock(other, check.Since);
        return hasPassedSinceFailure && hasFailedSincePassing;
    }

    /// <summary>The port that is the problem's subject. It stays so while others fail too, because a new subject is a new alert.</summary>
    private DownPort Lead(List<DownPort> ports)
    {
        if (ports.Count == 1)
            return ports[0];
        var alerted = (view.Status.Alerts?.Open ?? []).Where(alert => alert.Kind == ProblemCode.ServerDown).Select(alert => alert.Subject);
        var known = (view.Status.Problems ?? []).Where(one => one.Code == ProblemCode.ServerDown).Select(one => one.Subject);
        return ports.Find(port => alerted.Contains(port.Endpoint, StringComparer.Ordinal))
            ?? ports.Find(port => known.Contains(port.Endpoint, StringComparer.Ordinal))
            ?? ports[0];
    }

    private static Sentence Message(DownPort lead, List<DownPort> ports)
    {
        var services = Some(ports.SelectMany(port => port.Checks).Select(found => found.Check.Service));
        var detail = lead.Check.Detail;
        if (ports.Count == 1)
        {
            return lead.FailsSelfTest
                ? (Sentence)$"Real server {lead.Endpoint} of {services} fails the self-test: {detail}"
                : $"Real server {lead.Endpoint} of {services} is down: {detail}";
        }

        var numbers = Some(ports.Select(port => Number(IPEndPoint.Parse(port.Endpoint).Port)));
        return lead.FailsSelfTest
            ? (Sentence)$"Real server {lead.Machine!.Name} of {services} fails the self-test on the ports {numbers}: {detail}"
            : $"Real server {lead.Machine!.Name} of {services} is down on the ports {numbers}: {detail}";
    }

    /// <param name="Machine">Null: the topology no longer has the address.</param>
    /// <param name="Checks">The failed ones, of every service and director.</param>
    private sealed record DownPort(
        string Endpoint, ServerMachine? Machine, bool IsDrained, List<(NodeReport Report, CheckReport Check)> Checks)
    {
        public NodeReport Director => Checks[0].Report;

        public CheckReport Check => Checks[0].Check;

        public bool FailsSelfTest => Check.FailsSelfTest == true;
    }
}
