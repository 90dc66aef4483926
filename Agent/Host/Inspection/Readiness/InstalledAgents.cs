using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Tells the portal, which may have none installed, what this node's OCF and fence agents say about themselves.</summary>
public static class InstalledAgents
{
    private const int MostWaiting = 64;

    /// <summary>Most agents are Python or long shell scripts, and the node has services to run.</summary>
    private static readonly SemaphoreSlim Turns = new(2);

    private static int _waiting;

    public static async Task<CommandResult> DescribeAsync(string? agent)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) > MostWaiting)
                return CommandResult.Refused($"Too many agents are being described. Try again.");
            await Turns.WaitAsync();
            var description = await Threads.Call("metadata", () => InTurn(agent ?? ""));
            return new CommandResult(Ok: true) { Description = description };
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <summary>Only names: no other program can be run this way.</summary>
    /// <param name="agent">For example <c>ocf:heartbeat:apache</c> or <c>fence_ipmilan</c>.</param>
    public static AgentDescription Describe(string agent)
    {
        return agent.Split(':') switch
        {
            ["ocf", var provider, var type] when IsName(provider) && IsName(type) =>
                MetadataCache.OfOcf(KindSurroundings.DefaultOcfRoot, provider, type, CancellationToken.None),
            [var fence] when IsName(fence) && fence.StartsWith("fence_", StringComparison.Ordinal) =>
                MetadataCache.OfFence(fence, CancellationToken.None),
            _ => new(Installed: false, Metadata: null),
        };
    }

    private static AgentDescription InTurn(string agent)
    {
        try
        {
            return Describe(agent);
        }
        finally
        {
            Turns.Release();
        }
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= 128 && text[0] != '.' && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.' or '+');
}
