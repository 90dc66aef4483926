using System.CommandLine;
using System.Text.Json;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>One run of a command: its arguments, the portal, the chosen cluster and the output format.</summary>
internal sealed class Session(ParseResult parsed, CancellationToken cancel) : IDisposable
{
    public static readonly Option<string> ClusterOption = new("--cluster", "-c")
    {
        Description = "The cluster. Default: CLUSTERPORTAL_CLUSTER, or the portal's only cluster.",
        HelpName = "name",
        Recursive = true,
    };

    public static readonly Argument<string?> ClusterArgument = new("cluster")
    {
        Description = "The cluster, as with --cluster.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static readonly Option<string> ReasonOption = new("--reason", "-m")
    {
        Description = "The reason, stored in the history and the audit log.",
        HelpName = "text",
    };

    private PortalClient? _portal;

    public ParseResult Args => parsed;

    public CancellationToken Cancel => cancel;

    public Printer Printer { get; } = new(parsed.GetRequiredValue(Flags.Output));

    public Approval Approval => Approval.Of(parsed, TimeProvider.System, cancel);

    public PortalClient Portal => _portal ??= new PortalClient(Login.Load(), cancel);

    /// <value>Null: the user has named none.</value>
    public string? NamedCluster =>
        parsed.GetValue(ClusterArgument) ?? parsed.GetValue(ClusterOption) ?? Login.Variable("CLUSTERPORTAL_CLUSTER");

    /// <value>What the user is told if a signal ends the command now.</value>
    public string? Continues { get; set; }

    /// <value>What a suggested command needs at its end to reach the cluster that this command line has named.</value>
    public string ClusterSuffix => (parsed.GetValue(ClusterArgument) ?? parsed.GetValue(ClusterOption)) is { } name ? $" -c {name}" : "";

    public bool ShowsAllWarnings => parsed.GetValue(Flags.AllWarnings);

    /// <param name="cluster">The portal's description of the cluster.</param>
    public static FileBases BasesOf(PortalAnswer cluster) => new(Login.FilePath + ".revisions", $"{cluster.Json["id"]}");

    public static string PathOf(string cluster) => "clusters/" + PortalRequest.Segment(cluster);

    /// <summary>Gives a command its action, and turns failures into a message and an exit code.</summary>
    public static Command Run(Command command, Func<Session, Task> action) => RunWithExitCode(command, async session =>
    {
        await action(session);
        return (int)ExitCode.Ok;
    });

    public static Command RunWithExitCode(Command command, Func<Session, Task<int>> action)
    {
        command.SetAction(async (parsed, cancel) =>
        {
            using var session = new Session(parsed, cancel);
            try
            {
                return await action(session);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                if ((session.Continues ?? (session._portal is { HasWritten: true } ? PortalClient.MayBeDone : null)) is { } note)
                    Terminal.Note(note);
                return (int)ExitCode.Interrupted;
            }
            catch (Exception e) when (Explain(e) is { } failure)
            {
                Terminal.Note("clusterportal: " + failure.Message);
                foreach (var detail in failure.Details)
                    Terminal.Note(detail);
                return (int)failure.Code;
            }
        });
        return command;
    }

    /// <summary>The path of the chosen cluster.</summary>
    public async Task<string> ClusterAsync()
    {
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
}
