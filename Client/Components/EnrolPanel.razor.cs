using ClusterPortal.Client.Model;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>The steps of a cluster's set-up, and one install command for all nodes without an agent.</summary>
public sealed partial class EnrolPanel
{
    /// <summary>How long a token made here can be used, in minutes.</summary>
    public const int Minutes = 60;

    private readonly HashSet<string> _invited = new(StringComparer.Ordinal);
    private CreatedEnrollmentToken? _created;
    private PortalError? _error;
    private bool _wasFinished;

    [Parameter, EditorRequired]
    public ClusterStatus Status { get; set; } = null!;

    [Parameter, EditorRequired]
    public IPortal Portal { get; set; } = null!;

    [CascadingParameter]
    private ClusterPage Page { get; set; } = null!;

    private List<string> Missing => [.. Status.Nodes.Where(node => !node.Enrolled).Select(node => node.Name)];

    /// <summary>A node that got its command here stays listed, so that the user sees it come online.</summary>
    private IEnumerable<NodeStatus> Listed => Status.Nodes.Where(n => !n.Enrolled || _invited.Contains(n.Name));

    /// <summary>A failure after the last step is an incident, and must not bring the steps and their used commands back.</summary>
    protected override void OnParametersSet()
    {
        var isFinished = _invited.Count > 0 && Listed.All(IsOnline) && SetupStep.Of(Page.View).All(step => step.IsDone);
        if (_wasFinished && !isFinished)
            _invited.Clear();
        if (Missing.Count == 0)
            _created = null;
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
        _ when _invited.Contains(node.Name) => "Enrol_Waiting",
        _ => "Enrol_NoAgent",
    };

    private async Task CreateAsync()
    {
        var missing = Missing;
        var answer = await Portal.CreateSharedCommand(Status.Cluster.Name, CommandKind.Enrol, missing.Count, Minutes);
        _error = answer.Error;
        _created = answer.Value;
        if (answer.Ok)
            _invited.UnionWith(missing);
    }
}
