using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>Real servers whose self-tests end when and how a test says.</summary>
internal sealed class PlayedServers : IAdmissionHost
{
    private readonly Queue<(AdmissionTest Test, Action<ServerResult> Finish)> _running = [];

    /// <value>By name. Any other server passes.</value>
    public Dictionary<string, ServerOutcome> Outcomes { get; } = new(StringComparer.Ordinal);

    public Dictionary<string, Withholding?> Withheld { get; } = new(StringComparer.Ordinal);

    public bool AreTestable { get; set; } = true;

    public int Running => _running.Count;

    public bool CanTest(DeclaredService declared, RealServer server) => AreTestable;

    public void Start(AdmissionTest test, Action<ServerResult> finish) => _running.Enqueue((test, finish));

    public void Withhold(DeclaredService declared, RealServer server, Withholding? reason) => Withheld[server.Name!] = reason;

    public void FinishTests()
    {
        while (_running.TryDequeue(out var one))
        {
            one.Finish(one.Test.Run((server, _) =>
                new(Outcomes.GetValueOrDefault(server.Name!), Sentence.Verbatim("the finding about " + server.Name))));
        }
    }
}
