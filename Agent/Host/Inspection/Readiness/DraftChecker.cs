using System.Collections.Concurrent;
using System.Net;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Answers the check of a draft. It changes nothing, and runs the draft's check programs only if it is asked to.</summary>
internal sealed class DraftChecker(
    IKernel kernel, AddressOwnership ownership, Func<IPAddress, TimeSpan, TimeSpan?> ping, TimeProvider time)
{
    private const int MostFindings = 1_024;

    /// <summary>A look at a file on a dead NFS server never returns, so such threads must not pile up.</summary>
    private const int MostThreads = 16;

    /// <summary>Shorter than the portal's wait, so that it gets what was found until then.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(4);

    private int _threads;

    /// <value>False: new VIPs are not probed.</value>
    public bool Probes { get; init; } = true;

    /// <param name="observing">The VIPs are a predecessor's, and a take-over adopts them wherever they are.</param>
    public async Task<CommandResult> CheckAsync(DraftCheck? draft, bool observing)
    {
        if (draft is null)
            return CommandResult.Refused($"The command has no draft to check.");
        var (network, found) = (new DraftNetwork(kernel, draft), new ConcurrentQueue<DraftFinding>());
        var probed = true;
        using var deadline = new CancellationTokenSource(Longest, time);
        var end = deadline.Token;
        var pinging = draft.Pings is { } groups ? RunAsync(() => DraftPings.Silent(groups, ping, end), found, end) : Task.FromResult(true);
        var trying = DraftConditions.TryAsync(draft, kernel);
        var complete = await Task.WhenAll(
            pinging,
            CheckServersAsync(draft.Servers ?? [], draft.RunsPrograms == true, found),
            RunAsync(() => network.Interfaces().Concat(network.ShadowedRoutes()).Concat(network.MisplacedVips()), found, end),
            RunAsync(() => observing ? [] : network.TakenAddresses(ownership, Probes, out probed), found, end),
            RunAsync(() => DraftRouting.Check(draft.Routes, kernel), found, end),
            RunAsync(() => new DraftFiles(draft, end).Missing(), found, end));
        var tried = await trying;
        DraftConditions.Findings(tried, found).ForEach(found.Enqueue);
        return new CommandResult(Ok: true)
        {
            Draft = new DraftAnswer([.. found.Take(MostFindings)], complete.All(part => part) && probed && found.Count <= MostFindings)
            {
                Pinged = await pinging,
                Conditions = tried is [] ? null : tried.ConvertAll(one => one.Result),
            },
        };
    }

    private async Task<bool> CheckServersAsync(IReadOnlyList<DraftServer> servers, bool runsPrograms, ConcurrentQueue<DraftFinding> found)
    {
        foreach (var finding in await DraftServers.FailingAsync(servers, time, runsPrograms))
            found.Enqueue(finding);
        return servers.Count <= DraftServer.Most;
    }

    /// <returns>False: it did not get to the end.</returns>
    private async Task<bool> RunAsync(Func<IEnumerable<DraftFinding>> look, ConcurrentQueue<DraftFinding> found, CancellationToken end)
    {
        if (Interlocked.Increment(ref _threads) > MostThreads)
        {
            Interlocked.Decrement(ref _threads);
            return false;
        }

        try
        {
            await Threads.Call("draft", Collect).WaitAsync(end);
            return true;
        }
        catch (Exception e) when (e is OperationCanceledException or KernelException or IOException or UnauthorizedAccessException
            or ArgumentException)
        {
            return false;
        }

        void Collect()
        {
            try
            {
                foreach (var finding in look())
                    found.Enqueue(finding);
            }
            finally
            {
                Interlocked.Decrement(ref _threads);
            }
        }
    }
}
