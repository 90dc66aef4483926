namespace ClusterPortal.Shared.Contracts;

/// <summary>Why a VIP or virtual service is not fully served.</summary>
internal enum ServedFault
{
    /// <summary>There is no fault, or a test fails in a way that has no remedy of its own.</summary>
    Other,

    /// <summary>The observers miss nothing but ping.</summary>
    NoPing,

    /// <summary>The owner rejects the test's port.</summary>
    ClosedPort,

    /// <summary>The owner has no route to the clients.</summary>
    NoRoute,

    /// <summary>Clients are still sent to a former owner.</summary>
    Misdirected,

    /// <summary>The owner sees the clients' connections stall.</summary>
    Stalls,
}
