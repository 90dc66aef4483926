namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>Plays a scenario sentence by sentence, for tests that look at the cluster in between.</summary>
public sealed class Player
{
    private readonly Stage _stage;

    public Player(string scenario)
    {
        var declared = new Declarations();
        var sentences = new Scenario(scenario).Sentences().ToList();
        Declared = [.. sentences.TakeWhile(declared.Take)];
        Actions = sentences[Declared.Count..];
        _stage = new Stage(declared, new OperatorLog { Muted = true }, trace: null, packets: false);
    }

    public IReadOnlyList<string> Declared { get; }

    /// <value>What happens in the scenario, without its declarations and expectations.</value>
    public IReadOnlyList<string> Actions { get; }

    public Cluster Cluster => _stage.Cluster;

    public void Do(string action)
    {
        if (Scenarios.Actions.Do(_stage, action) is null)
            throw new FormatException($"\"{action}\" is not a known action");
    }
}
