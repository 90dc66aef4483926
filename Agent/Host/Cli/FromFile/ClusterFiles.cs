using ClusterPortal.Agent.Host.Daemon.Settings;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>The full paths of the topology file and the secret from which a node runs.</summary>
internal sealed record ClusterFiles(string Topology, string Secret)
{
    /// <returns>Null: the node does not run from a file.</returns>
    public static ClusterFiles? Of(AgentSettings settings) => (settings.TopologyFile, settings.SecretFile) switch
    {
        ({ Length: > 0 } topology, { Length: > 0 } secret) => new(Path.GetFullPath(topology), Path.GetFullPath(secret)),
        _ => null,
    };

    /// <exception cref="AgentException">It cannot be read.</exception>
    public TopologyFile ReadTopology()
    {
        try
        {
            var file = TopologyFile.Read(Topology);
            // The parser's error would quote a single word, which may be the secret.
            if (!file.Text.Contains(':', StringComparison.Ordinal))
                throw new AgentException($"{Topology} is no topology. Check that it is not the secret's file.", ExitCodes.ConfigErrors);
            return file;
        }
        catch (CliException e)
        {
            throw new AgentException(e.Message, ExitCodes.ConfigErrors);
        }
    }
}
