using System.Globalization;
using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What the daemon asks of its surroundings.</summary>
/// <param name="InMemoryTable">Simulates IPVS where the kernel's is unavailable; null: such a node cannot be a director.</param>
/// <param name="Ping">Round trip of an echo request; null: no answer within the time.</param>
public sealed record DaemonParts(StateDirectory State, AgentIdentity Identity, ulong Incarnation,
    IKernel Kernel, IIpvs? InMemoryTable, Func<IPAddress, TimeSpan, TimeSpan?> Ping, ILoggerFactory Loggers)
{
    /// <value>The watchdog's device and its timeout; null: none is used.</value>
    public (string Device, TimeSpan Timeout)? Watchdog { get; init; }

    /// <value>What is wrong in agent.conf.</value>
    public Func<IReadOnlyList<Sentence>> SettingsProblems { get; init; } = () => [];

    /// <value>About the topology file from which the node runs; null: it has none.</value>
    public Func<IEnumerable<string>>? FileWarnings { get; init; }

    /// <value>Whether a host name has an address; null: names are not looked at.</value>
    public Func<string, bool>? Resolves { get; init; }

    /// <value>The host's processes and units belong to this agent's kernel, so a predecessor among them counts.</value>
    public bool SeesPredecessors { get; init; }

    /// <value>The host's sockets and interfaces belong to this agent's kernel, so it resets the clients of VIPs that leave.</value>
    public bool ResetsClients { get; init; }

    /// <value>Null: no other agent can share <see cref="Kernel"/>.</value>
    public FilterClaim? FilterClaim { get; init; }

    /// <value>A new VIP is probed before its first start.</value>
    public bool ProbesVips { get; init; } = true;

    /// <value>Opens what tests the VIPs through the network; null: this node is no observer.</value>
    public Func<IVipClient>? VipClient { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <value>While the portal is there, revisions come from it alone.</value>
    public Func<bool> PortalIsAway { get; init; } = () => true;

    internal string IncarnationText => Incarnation.ToString("x16", CultureInfo.InvariantCulture);
}
