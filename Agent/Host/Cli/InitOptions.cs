using System.CommandLine;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The three ways in which <c>init</c> is given its topology: flags, a file, or another program's files.</summary>
internal sealed class InitOptions
{
    private readonly Option<string[]> _vip = new("--vip") { Description = "A VIP, such as 192.0.2.100/24. Can be repeated." };
    private readonly ServiceOptions _service = new();
    private readonly Option<string?> _name = new("--name") { Description = "The cluster's name. Default: this node's." };
    private readonly Option<string?> _file =
        new("--file", "-f") { Description = "A topology in YAML or JSON, instead of the other flags." };
    private readonly Option<string[]> _answer = new("--answer") { Description = "A value that the import lacks.", HelpName = "key=value" };

    private readonly Option<string[]> _peer = new("--peer")
    {
        Description = "Another node, such as lb2=192.0.2.12, or a name that resolves. Can be repeated.",
        HelpName = "name=address",
    };

    private readonly Option<string?> _check = new("--check")
    {
        Description = "A URL that must answer on the VIP's node, such as http://127.0.0.1/health or dns://127.0.0.1/example.net. "
            + "With --port, it is the check of the real servers, such as /health.",
        HelpName = "url",
    };

    private readonly Option<string[]> _import = new("--import")
    {
        Description = "A file or folder of keepalived or Pacemaker, instead of --vip.",
        HelpName = "path",
    };

    public IEnumerable<Option> All => [_vip, _peer, _check, .. OfService, _name, _file, _import, _answer];

    private Option[] OfService => [_service.Port, _service.Servers, _service.Forwarding, _service.Scheduler];

    public bool Imports(ParseResult parsed) => HasAny(parsed, _import);

    /// <param name="node">The name of this node, unless a file names it.</param>
    public ClusterTopology Read(ParseResult parsed, string node)
    {
        var first = new FirstTopology(parsed.GetValue(_name) ?? node, node, parsed.GetValue(_peer) ?? [], Console.Out);
        var isCompleteService = HasAny(parsed, _vip) && HasAny(parsed, _service.Port) && HasAny(parsed, _service.Servers);
        if (HasAny(parsed, OfService) && !isCompleteService)
            throw new AgentException("A load balancer needs --vip, --port and --server.", ExitCodes.Usage);

        if (parsed.GetValue(_file) is { } path && !HasAny(parsed, _vip, _peer, _check, _name, _import, _answer))
        {
            var written = TopologyFile.Read(path);
            return TopologyInput.Validate(TopologyInput.Read(written).Written, written, first.Said, Console.Out);
        }

        return TopologyInput.Validate(Build(parsed, first), null, first.Said, Console.Out);
    }

    private static bool HasAny(ParseResult parsed, params Option[] options) =>
        options.Any(option => parsed.GetResult(option) is { Implicit: false });

    private ClusterTopology Build(ParseResult parsed, FirstTopology first)
    {
        if (HasAny(parsed, _vip) && !HasAny(parsed, _file, _import, _answer))
            return OfFlags(parsed, first);
        if (!Imports(parsed) || HasAny(parsed, _file, _vip, _check))
            throw new AgentException("Give --vip, or --import and --peer, or only -f FILE.", ExitCodes.Usage);
        var files = CheckConfigCommand.Files(parsed.GetValue(_import)!);
        var answers = CheckConfigCommand.Answers(parsed.GetValue(_answer) ?? []);
        var isObserving = Predecessor.Find().Exists(found => found.Program == PredecessorProcess.Keepalived);
        return first.OfImport(files, answers, isObserving);
    }

    private ClusterTopology OfFlags(ParseResult parsed, FirstTopology first)
    {
        if (!HasAny(parsed, OfService))
            return first.OfFlags(parsed.GetValue(_vip)!, parsed.GetValue(_check));
        var draft = Draft.Of(first.OfFlags(parsed.GetValue(_vip)!, check: null));
        _service.AddTo(draft, parsed, new() { Address = draft.Vips().First().Text("address"), Check = parsed.GetValue(_check) });
        return TopologyInput.ReadEdited(draft.Document.ToJsonString());
    }
}
