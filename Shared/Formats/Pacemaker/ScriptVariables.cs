using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Asks for the variables that a script of crm or pcs commands uses and does not set.</summary>
internal static class ScriptVariables
{
    public static string? Ask(ImportContext context, string name) => context.Ask("variable." + name,
        Secrets.IsSecret(name) ? ImportQuestionKind.Secret : ImportQuestionKind.Text,
        $"What is the value of the script's variable {name}?", required: true);
}
