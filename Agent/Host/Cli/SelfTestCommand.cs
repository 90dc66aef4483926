using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>self-test</c>: tries a virtual service for real, from the director that holds its address. It needs no running agent.</summary>
internal static class SelfTestCommand
{
    public static ActionProgress Run(string directory, string? name)
    {
        var state = StateDirectory.Open(directory);
        if (state.ReadRevision() is not { } revision || CanonicalJson.Parse(revision.Document).Topology is not { } topology)
            throw new AgentException($"There is no revision in {directory}. Enrol first, or give the state directory with --state-dir.", ExitCodes.NotEnrolled);
        var services = new DeclaredServices(topology);
        if (name is not null && services.Find(name) is null)
            throw Refusals.Of(ActionPlanner.UnknownService(topology, name));

        using var kernel = new LinuxKernel();
        if (state.ReadIdentity() is { } identity && !topology.MayDirect(identity.Node))
            throw new AgentException($"{identity.Node} is not a director. Run this on the active director, which status shows.");
        if (!kernel.Ipvs.Available)
            throw new AgentException(IpvsSupport.WhyUnavailable(kernel.Ipvs).ToString());
        var tried = services.All.Where(s => name is null ? SelfTest.Holder(kernel, s) is not null : s.Service.Name == name).ToList();
        if (tried.Count == 0)
            throw new AgentException("This node holds no VIP of a virtual service. Run this on the active director, which status shows.");
        var traffic = ReadTraffic(directory);
        List<string> findings = [];
        List<string> failed = [];
        foreach (var declared in tried)
        {
            var test = new SelfTest(kernel, kernel.Ipvs, declared, services.Nodes) { Traffic = traffic };
            var result = test.Run();
            findings.Add($"{declared.Service.Name}: {Summary(result, test.HasServedClient)}");
            findings.AddRange((result.Findings ?? []).Select(finding => "  " + finding));
            if (result is not { Ok: true, FailedServers: null or [] })
                failed.Add(declared.Service.Name);
        }

        return failed.Count == 0
            ? new(OperationState.Done, findings)
            : new(OperationState.Failed, findings) { Error = $"The self-test has failed for {string.Join(", ", failed)}." };
    }

    private static IReadOnlyList<TrafficReport> ReadTraffic(string directory)
    {
        try
        {
            var report = ControlClient.Ask(directory, new ControlRequest("report")).Text!;
            return JsonSerializer.Deserialize(report, ContractJson.Default.NodeReport)?.Traffic ?? [];
        }
        catch (AgentException)
        {
            return []; // no agent runs
        }
    }

    private static string Summary(CommandResult result, bool hasServedClient)
    {
        if (!result.Ok)
            return result.Error ?? "does not work as it should";
        if (result.FailedServers is [_, ..] failed)
            return $"the test fails for {string.Join(", ", failed)}";
        return hasServedClient ? "works" : "no fault found";
    }
}
