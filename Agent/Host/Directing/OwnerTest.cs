using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// A standby's test of the director that has the VIP: does it forward a client's SYN? The standby's own table would take an ordinary
/// connection, so IPVS is told to send this one on to the VIP.
/// </summary>
/// <param name="works">Whether a real server passes this node's health check.</param>
internal sealed class OwnerTest(IIpvs ipvs, DeclaredService declared, ServerTest servers, Func<RealServer, bool> works)
{
    /// <summary>Each server that fails costs up to two timeouts.</summary>
    private const int MostServers = 4;

    /// <summary>Blocks for some seconds if nothing answers.</summary>
    public CheckOutcome Run()
    {
        if (declared.Vip is not { } vip || ServerTest.SourceTowards(vip) is not { } source)
            return Untestable($"it has no route to the VIP");
        try
        {
            return Ask(new IPEndPoint(vip, declared.Key.Port), source);
        }
        catch (Exception e) when (e is KernelException or SocketException)
        {
            return Untestable(Sentence.Verbatim(e.Message));
        }
    }

    private static CheckOutcome Untestable(Sentence reason) => new(Ok: false, reason, TimeSpan.Zero, Counts: false);

    private CheckOutcome Ask(IPEndPoint service, IPAddress source)
    {
        var owner = new IpvsDestination { Key = new(service.Address, declared.Key.Port), Forwarding = IpvsForwarding.Route };
        var result = IpvsProbe.Connect(ipvs, service, owner, source, ServerTest.AnswerTime);
        if (result.Answer == ProbeAnswer.Accepted)
            return new CheckOutcome(Ok: true, CheckOutcome.Connected, result.Took);
        var controls = ServerHealth.Candidates(declared.Service).Where(works).Take(MostServers);
        if (result.Answer == ProbeAnswer.Refused || !controls.Any(server => WouldAnswer(server, source)))
            return Untestable($"the real servers do not accept its connections either");
        var silence = CheckOutcome.TooLate((int)ServerTest.AnswerTime.TotalMilliseconds);
        return new CheckOutcome(Ok: false, silence, result.Took) { Failure = TestFailure.Unreachable };
    }

    /// <summary>
    /// Without this control, the owner would get the blame for the real servers. Those behind NAT answer only through the owner, and not
    /// at all if they can reach the source by themselves.
    /// </summary>
    private bool WouldAnswer(RealServer server, IPAddress source) => server.Forwarding == ForwardingMethod.Masq
        ? !source.Equals(ServerTest.SourceTowards(IPAddress.Parse(server.Address)))
        : servers.Run(server, ServerTest.AnswerTime).Outcome == ServerOutcome.Passes;
}
