using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Runs a draft's new health checks once.</summary>
public static class DraftServers
{
    /// <summary>Within the time of the whole draft's check.</summary>
    private const int LongestTimeoutMs = 3_000;

    public static async Task<IEnumerable<DraftFinding>> FailingAsync(
        IEnumerable<DraftServer> servers, TimeProvider time, bool runsPrograms = false) =>
        (await Task.WhenAll(servers.Take(DraftServer.Most).Select(one => CheckAsync(one, time, runsPrograms)))).OfType<DraftFinding>();

    private static async Task<DraftFinding?> CheckAsync(DraftServer draft, TimeProvider time, bool runsPrograms)
    {
        var check = draft.Server.Check ?? draft.Service.Check;
        var target = new CheckTarget(draft.Service,
            draft.Server with { Check = check with { TimeoutMs = Math.Min(check.TimeoutMs, LongestTimeoutMs) } });
        // A login with the mask as its password would fail, and might lock the account. Such a check only connects.
        var isMasked = string.Join(' ', check.Password, check.Secret, check.Login, check.Request, check.Receive, check.Database)
            .Contains(TopologyDiff.Blot, StringComparison.Ordinal);
        var needsDatagrams = target.Protocol == IpvsProtocol.Udp || check.Service == "radius";
        var mayRun = runsPrograms && !check.Command.Any(word => word.Contains(TopologyDiff.Blot, StringComparison.Ordinal));
        if (check.Type == CheckType.Off || (check.Type == CheckType.Command && !mayRun) || (isMasked && needsDatagrams))
            return null;
        var began = time.GetTimestamp();
        var outcome = await CheckRunner.RunAsync(target, negotiate: !isMasked, time, CancellationToken.None);
        // A slow server may still answer within the check's own timeout.
        var wasCut = check is { TimeoutMs: > LongestTimeoutMs, Type: CheckType.Negotiate or CheckType.Command }
            && time.GetElapsedTime(began).TotalMilliseconds > 0.9 * LongestTimeoutMs;
        return outcome.Ok ? null : new(draft.Pointer, DraftFinding.CheckFails,
            Sentence.Text($"{target.Name} fails its health check ({outcome.Detail})"), wasCut ? DraftEffect.MayFail : DraftEffect.None);
    }
}
