using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Tries a new cluster's conditions on its first node, because one that fails everywhere keeps the VIP from starting.</summary>
internal static class FirstTrial
{
    public static async Task RunAsync(ClusterTopology topology, string node, Approval approval, TextWriter output)
    {
        // A condition may ask for a service that the cluster is about to start.
        if (topology.Groups.SelectMany(group => group.Resources).Any(resource => !resource.EndsWithLease)
            || new DraftNeeds(topology with { Groups = [] }, topology).Of(node) is not { Conditions: not null } draft)
            return;
        using var kernel = new LinuxKernel();
        var failing = (await DraftConditions.TryAsync(draft, kernel)).FindAll(t => t.Result.RulesOut && t.Asked.Condition.Leader != true);
        foreach (var (_, result) in failing)
        {
            await output.WriteLineAsync(Terminal.Safe($"warning: The condition {result.Name} fails here ({result.Detail}). "
                + $"{result.Group} starts only on a node where it passes."));
        }

        if (failing.Count > 0 && approval.IsStrict)
            throw new CliException(ExitCode.Conflict, "Nothing was changed. Correct the condition, or start what it checks.");
        if (failing.Count > 0)
            await approval.AskAsync();
    }
}
