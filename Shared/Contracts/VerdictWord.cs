namespace ClusterPortal.Shared.Contracts;

/// <summary>Values of <see cref="Verdict.Word"/>. docs/problems.md is made from the comments.</summary>
public static class VerdictWord
{
    /// <summary>Nothing needs attention.</summary>
    public const string Healthy = "healthy";

    /// <summary>Nothing needs attention, and no VIP is enabled.</summary>
    public const string HealthyBare = "healthy-bare";

    /// <summary>A standby or a move keeps a VIP off its preferred node. A VIP that stays because failback is off is healthy.</summary>
    public const string OnStandby = "on-standby";

    /// <summary>Something needs attention; <c>reason</c> says what.</summary>
    public const string Degraded = "degraded";

    /// <summary>Some nodes are partitioned without quorum; the majority keeps running.</summary>
    public const string Split = "split";

    /// <summary>No agent is reporting.</summary>
    public const string Blind = "blind";

    /// <summary>A node is lost, and the others have quorum.</summary>
    public const string NodeLost = ProblemCode.NodeLost;

    /// <summary>A node has no agent yet.</summary>
    public const string NoAgent = ProblemCode.NoAgent;

    /// <summary>Another program changed an IPVS table.</summary>
    public const string TableDrift = ProblemCode.TableDrift;

    /// <summary>Failover works, but the IPVS table is only simulated.</summary>
    public const string NotBalanced = ProblemCode.NotBalanced;

    /// <summary>No partition has quorum.</summary>
    public const string NoQuorum = ProblemCode.NoQuorum;

    /// <summary>No node holds a VIP.</summary>
    public const string AddressNowhere = ProblemCode.AddressNowhere;

    /// <summary>Split-brain: two nodes hold one VIP.</summary>
    public const string AddressTwice = ProblemCode.AddressTwice;

    /// <summary>A virtual service has no real server left.</summary>
    public const string ServiceDead = ProblemCode.ServiceDead;

    /// <summary>A VIP or virtual service does not answer.</summary>
    public const string NotServed = ProblemCode.NotServed;

    /// <summary>The agents change nothing until you take over.</summary>
    public const string Observing = ProblemCode.Observing;

    /// <summary>No agent has reported yet, or a new cluster still lacks some.</summary>
    public const string WaitingForAgents = ProblemCode.WaitingForAgents;
}
