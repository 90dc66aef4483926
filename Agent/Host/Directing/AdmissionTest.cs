using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// The self-test as it decides whether a real server gets clients. A failure counts only if another server passes meanwhile: otherwise
/// the network may not carry the test.
/// </summary>
/// <param name="Others">The servers to compare it with, which have the same forwarding method.</param>
internal sealed record AdmissionTest(DeclaredService Service, RealServer Server, IReadOnlyList<RealServer> Others)
{
    /// <summary>A server that works answers within milliseconds. One that does not gets the full time in its second attempt.</summary>
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Takes milliseconds for a server that works, about 2.5 s for one that does not, and 13 s at most.</summary>
    /// <param name="attempt">One attempt of <see cref="ServerTest"/>.</param>
    public ServerResult Run(Func<RealServer, TimeSpan, ServerResult> attempt)
    {
        try
        {
            var first = attempt(Server, FirstWait);
            if (first.Outcome is ServerOutcome.Passes or ServerOutcome.Untestable)
                return first;
            if (!Others.Any(other => attempt(other, ServerTest.AnswerTime).Outcome == ServerOutcome.Passes))
                return first with { Outcome = ServerOutcome.Untestable };

            // The first attempt may have met a failover, or a server whose agent was just adding the VIP.
            return attempt(Server, ServerTest.AnswerTime);
        }
        catch (Exception e) when (e is KernelException or SocketException or ObjectDisposedException)
        {
            return new(ServerOutcome.Untestable, Sentence.Verbatim(e.Message));
        }
    }
}
