using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What <see cref="ServerAdmission"/> needs from its director.</summary>
internal interface IAdmissionHost
{
    /// <summary>Whether this node's self-test could say anything about the server at present.</summary>
    bool CanTest(DeclaredService declared, RealServer server);

    /// <summary>Runs the test on another thread, and then calls back on the director's.</summary>
    void Start(AdmissionTest test, Action<ServerResult> finish);

    /// <summary>Has the table and the report follow. The server gets clients if <paramref name="reason"/> is null.</summary>
    void Withhold(DeclaredService declared, RealServer server, Withholding? reason);
}
