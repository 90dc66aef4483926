using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>What the user has typed on the page New cluster. It survives a change of recipe.</summary>
public sealed class RecipeAnswers
{
    private readonly Dictionary<RecipeField, string> _typed = [];

    public string Name { get; set => field = value.Trim(); } = "";

    /// <summary>The first host is preferred. Blank rows do not count.</summary>
    public List<RecipeMachine> Machines { get; } =
        [new(MachineRole.Host), new(MachineRole.Host), new(MachineRole.Server), new(MachineRole.Server), new(MachineRole.Witness)];

    public SecondPath SecondPath { get; set; }

    /// <summary>Off at first, so that the directors do not depend on the votes of the servers that they balance.</summary>
    public bool ServersRunAgents { get; set; }

    public bool FailsBack { get; set; }

    public ForwardingMethod Forwarding { get; set; } = ForwardingMethod.Gate;

    public BgpDaemon Daemon { get; set; }

    public bool AcceptSplitRisk { get; set; }

    public string Typed(RecipeField question) => _typed.GetValueOrDefault(question) ?? question.Default;

    public string Get(RecipeField question) => question.Secret ? Typed(question) : Typed(question).Trim();

    public void Set(RecipeField question, string value) => _typed[question] = value;
}
