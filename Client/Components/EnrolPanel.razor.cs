using ClusterPortal.Client.Model;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>The steps of a cluster's set-up, and an install command for each node without an agent.</summary>
public sealed partial class EnrolPanel
{
    /// <summary>How long a token made here can be used, in minutes.</summary>
    public const int Minutes = 60;

    private readonly Dictionary<string, CreatedEnrollmentToken> _secrets = new(StringComparer.Ordinal);
    private PortalError? _error;
    private bool _wasFinished;

    [Parameter, EditorRequired]
    public ClusterStatus Status { get; set; } = null!;

    [Parameter, EditorRequired]
    public IPortal Portal { get; set; } = null!;

    [CascadingParameter]
    private ClusterPage Page { get; set; } = null!;

    /// <summary>A node that got its command here stays listed, so that the user sees it come online.</summary>
    private IEnumerable<NodeStatus> Listed => Status.Nodes.Where(n => !n.Enrolled || _secrets.ContainsKey(n.Name));

    /// <summary>A failure after the last step is an incident, and must not bring the steps and their used commands back.</summary>
    protected override void OnParametersSet()
    {
        var isFinished = _secrets.Count > 0 && Listed.All(IsOnline) && SetupStep.Of(Page.View).All(step => step.IsDone);
        if (_wasFinished && !isFinished)
            _secrets.Clear();
        _wasFinished = isFinished;
    }

    private static bool IsOnline(NodeStatus node) => node is { Enrolled: true, Connected: true };

    private static List<PreflightFinding> Faults(NodeStatus node) =>
        [.. (node.Report?.Preflight ?? []).Where(finding => finding.Grade != "good")];

    private static string Grade(SetupStep step, SetupStep? current)
    {
        if (step.IsDone)
            return "good";
        return step == current ? "busy" : "waiting";
    }

    private string StateText(NodeStatus node) => node switch
    {
        _ when IsOnline(node) => "Enrol_Online",
        { Enrolled: true } => "Enrol_Connecting",
        _ when _secrets.ContainsKey(node.Name) => "Enrol_Waiting",
        _ => "Enrol_NoAgent",
    };

    private async Task CreateAsync(string node)
    {
        var answer = await Portal.CreateEnrollmentToken(Status.Cluster.Name, node, Minutes);
        _error = answer.Error;
        if (answer.Value is { } created)
            _secrets[node] = created;
    }
}
