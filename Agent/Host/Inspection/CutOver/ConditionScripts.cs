using System.Text;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Reads the scripts that this node's conditions run. Only their lines about keepalived leave the node.</summary>
internal static class ConditionScripts
{
    private const int MostBytes = 256 * 1024;
    private const int MostScripts = 20;
    private const int MostLines = 100;

    /// <summary>A command may name a file on a dead NFS server.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(2);
    private static readonly char[] Separators = [.. " \t\n;|&()`'\""];

    public static List<ImportFile> Read(ClusterTopology topology, string node, Redactor redactor)
    {
        var scripts = topology.Groups.Where(group => !group.Disabled).SelectMany(group => group.Conditions ?? []).OfType<ScriptCondition>()
            .Where(condition => condition.Nodes is [] || condition.Nodes.Contains(node, StringComparer.Ordinal))
            .SelectMany(Paths).Distinct(StringComparer.Ordinal)
            .Select(path => new ImportFile(path, Encoding.UTF8.GetBytes(redactor.Clean(Excerpt(path)))))
            .Where(script => script.Content.Length > 0).Take(MostScripts);
        var reading = Threads.Call("scripts", scripts.ToList);
        return reading.Wait(Longest) ? reading.Result : [];
    }

    /// <summary>A script may be the argument of a shell, sudo or timeout, so every path counts.</summary>
    private static IEnumerable<string> Paths(ScriptCondition condition) => condition.Command
        .SelectMany(argument => argument.Split(Separators).Append(argument)).Where(word => word.StartsWith('/'))
        .Prepend(condition.Command[0]).Select(ProgramRun.Find).OfType<string>();

    private static string Excerpt(string path)
    {
        try
        {
            // Pipes and devices have no length, and reading one might never end.
            var file = File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);
            var text = file.Length is 0 or > MostBytes ? "" : File.ReadAllText(path);
            var isBinary = text.Contains('\0', StringComparison.Ordinal);
            return isBinary ? "" : string.Join('\n', text.Split('\n').Where(NamesKeepalived).Take(MostLines));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ""; // the rehearsal reports a script that cannot run
        }
    }

    /// <summary>Scripts write [k]eepalived so that grep does not find itself.</summary>
    private static bool NamesKeepalived(string line) =>
        !line.TrimStart().StartsWith('#') && string.Concat(line.Split('[', ']')).Contains("keepalived", StringComparison.Ordinal);
}
