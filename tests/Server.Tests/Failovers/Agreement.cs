namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>How a recorded downtime compares with the client's. docs/served.md explains each limit.</summary>
internal enum Agreement
{
    WithinKeepalive,

    /// <summary>No figure: the owner vanished without a word, and no peer saw when.</summary>
    NoWitness,

    /// <summary>No figure: a long stop that may have been wanted, or a live migration.</summary>
    OnPurpose,

    /// <summary>The agent hung or was killed, and its kernel went on answering.</summary>
    AgentOnly,

    /// <summary>The owner's heartbeats were already disturbed when it died.</summary>
    UnheardBefore,

    /// <summary>Too long: the owner still answered while it was stopping.</summary>
    SlowStop,

    /// <summary>Too long: a copy answered that the cluster had not reported as started.</summary>
    OtherCopy,

    /// <summary>Too short: a link, address or program failed before the agent noticed.</summary>
    NoticedLate,

    /// <summary>Too short: the machine rebooted within the deadtime, which looks like a restart of its agent.</summary>
    QuickReboot,

    /// <summary>A revision changed what the client was using.</summary>
    Edited,

    Wrong,
}
