using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>What the user has typed on the page New cluster. It survives a change of recipe.</summary>
public sealed class RecipeAnswers
{
    private readonly Dictionary<RecipeField, string> _typed = [];

    public string Name { get; set => field = value.Trim(); } = "";

    /// <summary>The nodes that may run the service, the preferred one first.</summary>
    public List<RecipeMachine> Hosts { get; } = [new(), new()];

    /// <summary>Real servers. Those with a name run an agent and vote.</summary>
    public List<RecipeMachine> Servers { get; } = [new(), new()];

    public RecipeMachine Witness { get; } = new();

    public ForwardingMethod Forwarding { get; set; } = ForwardingMethod.Gate;

    public BgpDaemon Daemon { get; set; }

    public bool AcceptSplitRisk { get; set; }

    public string Typed(RecipeField question) => _typed.GetValueOrDefault(question) ?? question.Default;

    public string Get(RecipeField question) => question.Secret ? Typed(question) : Typed(question).Trim();

    public void Set(RecipeField question, string value) => _typed[question] = value;
}
