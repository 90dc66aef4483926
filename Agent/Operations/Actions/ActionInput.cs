using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>A request with only the fields that its action uses, and a warning for each other one.</summary>
internal sealed record ActionInput(OperationRequest Request, IReadOnlyList<ValidationProblem> Warnings)
{
    public static ActionInput Of(OperationRequest given, ClusterTopology? topology)
    {
        given = topology is null ? given : ServerNames.Resolve(given, topology);
        var (kind, used) = (given.Kind, FieldsOf(given.Kind));
        // An action names at most one node. Without it, several do something else, so either field may give it.
        var meant = given switch
        {
            { Target: null, Node.Length: > 0 } when used.Contains("target") => given with { Target = given.Node, Node = null },
            { Node: null, Target.Length: > 0 } when used.Contains("node") => given with { Node = given.Target, Target = null },
            _ => given,
        };
        meant = topology is null ? meant : NamedMachine.Resolve(meant, topology);
        List<ValidationProblem> warnings = [];
        return new(
            new(kind, Use("node", meant.Node), Use("group", meant.Group), Use("target", meant.Target), Use("service", meant.Service),
                Use("realServer", meant.RealServer), given.Why),
            warnings);

        string? Use(string field, string? value)
        {
            if (used.Contains(field))
                return value;
            if (!string.IsNullOrEmpty(value))
                warnings.Add(ValidationProblem.Of("/" + field, "unused-field", $"{kind} does not use the field {field}.", "warning"));
            return null;
        }
    }

    private static List<string> FieldsOf(string kind) => kind switch
    {
        OperationKind.Standby or OperationKind.Online or OperationKind.Maintenance or OperationKind.EndMaintenance => ["node"],
        OperationKind.OutOfService or OperationKind.InService => ["node"],
        OperationKind.Move => ["group", "target"],
        OperationKind.Release or OperationKind.Restart => ["group"],
        OperationKind.Cleanup => ["group", "node"],
        OperationKind.Drain or OperationKind.Undrain or OperationKind.SelfTest => ["service", "realServer"],
        OperationKind.RunCheck => ["service", "realServer", "node"],
        OperationKind.Fence or OperationKind.ConfirmFenced => ["target"],
        _ => [],
    };
}
