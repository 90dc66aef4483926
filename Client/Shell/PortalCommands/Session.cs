using System.CommandLine;
using System.Text.Json;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>One run of a command: its arguments, the portal, the chosen cluster and the output format.</summary>
internal sealed class Session(ParseResult parsed, CancellationToken cancel) : IDisposable
{
    private PortalClient? _portal;

    public ParseResult Args => parsed;

    public CancellationToken Cancel => cancel;

    public Printer Printer { get; } = new(parsed.GetValue(Flags.Json) ? "json" : parsed.GetRequiredValue(Flags.Output));

    public Approval Approval => Approval.Of(parsed, cancel);

    public PortalClient Portal => _portal ??= Node?.Connect(cancel) ?? new PortalClient(Login.Load(), cancel);

    /// <value>Null: a user acts, with a login.</value>
    public NodeSignIn? Node { get; private init; }

    /// <value>Null: the user has named none.</value>
    public string? NamedCluster => Flags.ClusterOf(parsed) ?? Login.Variable("CLUSTERPORTAL_CLUSTER");

    /// <value>What the user is told if a signal ends the command now.</value>
    public string? Continues { get; set; }

    /// <value>What a suggested command needs at its end to reach the cluster that this command line has named.</value>
    public string ClusterSuffix => Flags.ClusterOf(parsed) is { } name ? $" -c {name}" : "";

    /// <param name="cluster">The portal's description of the cluster.</param>
    public static FileBases BasesOf(PortalAnswer cluster) => new(Login.FilePath + ".revisions", $"{cluster.Json["id"]}");

    public static string PathOf(string cluster) => "clusters/" + PortalRequest.Segment(cluster);

    /// <summary>Gives its action to a command that only a portal can carry out.</summary>
    public static Command Run(Command command, Func<Session, Task> action)
    {
        command.SetAction((parsed, _) => RunAsync(parsed, async session =>
        {
            await action(session);
            return (int)ExitCode.Ok;
        }));
        return command;
    }

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(ParseResult parsed, Func<Session, Task<int>> action, NodeSignIn? node = null)
    {
        using var interruption = new Interruption();
        return await interruption.RunAsync(async cancel =>
        {
            using var session = new Session(parsed, cancel) { Node = node };
            try
            {
                RefuseNodeOptions(parsed);
                return await action(session);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                if ((session.Continues ?? (session._portal is { HasWritten: true } ? PortalClient.MayBeDone : null)) is { } note)
                    Terminal.Note(note);
                return (int)ExitCode.Interrupted;
            }
            catch (Exception e) when (e is not CliException && Explain(e) is { } failure)
            {
                throw new CliException(failure.Code, failure.Message);
            }
        });
    }

    /// <summary>The path of the chosen cluster.</summary>
    public async Task<string> ClusterAsync()
    {
        if (Node is not null)
            return NodeSignIn.ClusterPath;
        if (NamedCluster is { } named)
            return PathOf(named);
        var names = (await Portal.GetAsync("clusters")).AsArray().Select(summary => $"{summary?["cluster"]?["name"]}").ToList();
        return names switch
        {
            [var only] => PathOf(only),
            [] => throw new CliException(ExitCode.NotFound, "The portal has no cluster yet. Create one with import or apply."),
            _ => throw new CliException(ExitCode.Usage, $"Choose a cluster with --cluster: {string.Join(", ", names)}."),
        };
    }

    public void Dispose() => _portal?.Dispose();

    public static CliException? Explain(Exception e) => e switch
    {
        CliException known => known,
        IOException or UnauthorizedAccessException =>
            new(ExitCode.Failed, $"{e.Message} Check the file's permissions and the free space."),
        JsonException or InvalidOperationException or FormatException => new(ExitCode.Failed,
            $"The portal's answer is not understood: {e.Message} Check the address, and use the clusterportal of the portal's version."),
        _ => null,
    };

    private static void RefuseNodeOptions(ParseResult parsed)
    {
        if (parsed.Has(Flags.Without))
            throw new CliException(ExitCode.Usage, "A portal makes a change even if a node does not answer. Leave out --without.");
        if (parsed.Has(Flags.Force))
            throw new CliException(ExitCode.Usage, "--force works only on the node itself. Run there: clusterportal-agent online --force");
    }
}
