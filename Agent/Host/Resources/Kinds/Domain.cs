using System.Globalization;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>One libvirt domain on this node, by virsh(1), for the length of one action. All calls share that action's time.</summary>
internal sealed class Domain
{
    /// <summary>The XML namespace of the metadata that a domain carries while it migrates.</summary>
    public const string MigrationMark = "urn:clusterportal:migration";

    private static readonly TimeSpan ShortestCall = TimeSpan.FromMilliseconds(500);
    private static readonly Sentence NoSuchDomain = $"the hypervisor has no such domain";

    private readonly string _hypervisor;
    private readonly Core.Model.Instant _until;
    private readonly CancellationToken _cancellation;
    private readonly BootNote _name;

    public Domain(VmResource resource, TimeSpan longest, CancellationToken cancellation = default)
    {
        (_hypervisor, _until, _cancellation) = (resource.Hypervisor, LeaseClock.Now + longest, cancellation);
        _name = new BootNote("/run/clusterportal-domains", $"{resource.Hypervisor}\0{resource.Config}");
        Name = !resource.Config.StartsWith('/') ? resource.Config
            : _name.Read() ?? DomainFile.Name(resource.Config, longest / 4, cancellation)
            ?? Path.GetFileNameWithoutExtension(resource.Config);
    }

    /// <value>As it was started last; else from its file; while that cannot be read, the file's own name.</value>
    public string Name { get; }

    public TimeSpan Left => _until - LeaseClock.Now;

    /// <summary>The file may be edited or go out of reach while the machine runs, and a wrong name would look like a stop.</summary>
    public void RememberName()
    {
        if (_name.Read() != Name)
            _name.Write(Name);
    }

    public void ForgetName() => _name.Forget();

    public DomainState State()
    {
        var end = Do("domstate");
        var state = end.Output.Trim();
        return end switch
        {
            { Missing: true } => new(ResourceWord.NotInstalled(end.Reason)),
            { Ok: false } => new(end.ExitCode is not null && IsUnlisted() ? ResourceWord.Stopped(NoSuchDomain) : Unanswered(end)),
            _ => state switch
            {
                "shut off" => new(ResourceWord.Stopped($"{state}")),
                "running" or "idle" or "in shutdown" or "pmsuspended" => new(ResourceWord.Running($"{state}")) { Executes = true },
                "paused" => Paused(),
                _ => new(ResourceWord.Unknown($"{state}")) { Defunct = state == "crashed" },
            },
        };
    }

    public void Unmark() => Do("metadata", "--live", "--uri", MigrationMark, "--remove");

    /// <summary>An interrupted migration can leave its mark on the copy that runs, whose next pause would then look defunct.</summary>
    public void DropStaleMark(DomainState state)
    {
        if (state.Executes && Do("dumpxml").Output.Contains(MigrationMark, StringComparison.Ordinal))
            Unmark();
    }

    /// <summary>A command of virsh that takes the domain.</summary>
    public ProgramEnd Do(string command, params string[] options)
    {
        if (!int.TryParse(Name, NumberStyles.Integer, CultureInfo.InvariantCulture, out _))
            return Virsh([command, "--domain", Name, .. options]);
        // virsh would take the number for the ID of whichever domain runs under it.
        var list = Virsh(["list", "--all", "--uuid", "--name"]);
        if (!list.Ok)
            return list;
        var uuid = list.Output.Split('\n').Select(line => line.Split(' ', 2, StringSplitOptions.TrimEntries))
            .FirstOrDefault(columns => columns is [_, var name] && name == Name)?[0];
        return uuid is null
            ? new ProgramEnd(1, "", "", NoSuchDomain)
            : Virsh([command, "--domain", uuid, .. options]);
    }

    public ProgramEnd Virsh(string[] arguments, string input = "") => ProgramRun.Run(
        new ProgramCall(["virsh", "--connect", _hypervisor, .. arguments]) { Environment = PlainWords.Environment, Input = input },
        Left > ShortestCall ? Left : ShortestCall,
        _cancellation);

    /// <summary>Null for a success.</summary>
    public static Sentence? Refusal(ProgramEnd end) =>
        end.Ok ? null : end.ExitCode is null ? (Sentence)$"{"virsh"}: {end.Reason}" : end.Reason;

    /// <summary>virsh reports an unknown domain like any other failure, so only a list without it is proof.</summary>
    private bool IsUnlisted()
    {
        var isUuid = Guid.TryParse(Name, out var uuid);
        string[] names = isUuid ? [Name, uuid.ToString()] : [Name];
        return Lacks("--name") && (!isUuid || Lacks("--uuid"));

        bool Lacks(string column) => Virsh(["list", "--all", column]) is { Ok: true } list
            && !list.Output.Split('\n', StringSplitOptions.TrimEntries).Intersect(names, StringComparer.Ordinal).Any();
    }

    /// <summary>A guest runs on while libvirt hangs or restarts.</summary>
    private ResourceWord Unanswered(ProgramEnd end) =>
        end.WasPrevented || HasEmulator() ? ResourceWord.Unasked(Refusal(end)!) : ResourceWord.Unknown(Refusal(end)!);

    private bool HasEmulator() => _hypervisor == "qemu:///system"
        && int.TryParse(PromotableCopies.Read($"/run/libvirt/qemu/{Name}.pid"), provider: null, out var process)
        && ProcessGroup.Identify(process) is not null;

    private DomainState Paused() => Do("dumpxml") switch
    {
        { Ok: false } end => new(Unanswered(end)),
        var end when end.Output.Contains(MigrationMark, StringComparison.Ordinal) =>
            new(ResourceWord.Unknown($"a paused copy is left from an unfinished migration")) { Defunct = true },
        _ => new(ResourceWord.Impaired($"{"paused"}")),
    };
}
