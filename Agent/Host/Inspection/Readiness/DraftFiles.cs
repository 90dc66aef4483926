using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Finds the programs, units, devices and mount points that a draft names and this host lacks.</summary>
internal sealed class DraftFiles(DraftCheck draft, CancellationToken end)
{
    private static readonly TimeSpan LongestLookUp = TimeSpan.FromSeconds(2);

    private readonly IReadOnlyList<Mount> _mounts = MountTable.Here();
    private List<string>? _directories;

    public IEnumerable<DraftFinding> Missing()
    {
        foreach (var (at, group, changes) in draft.Groups)
        {
            foreach (var change in changes)
            {
                end.ThrowIfCancellationRequested();
                // DRBD, LVM and iSCSI make their devices when they start.
                var first = group.Constraints.All(constraint => constraint.Kind == ConstraintKind.Apart)
                    && group.Resources.Take(change.Index).All(resource => resource.Has(ResourceTraits.NetworkOnly));
                foreach (var finding in Of(group.Resources[change.Index], JsonPointer.Append(at + "/resources", change.Index), first))
                    yield return finding;
            }
        }

        foreach (var need in draft.Needs)
        {
            end.ThrowIfCancellationRequested();
            var trouble = need.Kind switch
            {
                DraftNeedKind.Program => OfProgram(need.Name),
                DraftNeedKind.Unit => OfUnit(need.Name),
                DraftNeedKind.Device => OfDevice(need.Name),
                _ => null,
            };
            if (trouble is not null)
                yield return Finding(need.Pointer, trouble);
        }
    }

    private static DraftFinding Finding(string at, Sentence detail, DraftEffect effect = DraftEffect.Fails) =>
        new(at, DraftFinding.ProgramMissing, Sentence.Text(detail), effect);

    private static Sentence? OfUnit(string unit) => SystemdUnit.IsMissing(unit, orUnknown: true)
        ? (Sentence)$"systemd cannot load the unit {SystemdUnit.FullName(unit)}"
        : null;

    private IEnumerable<DraftFinding> Of(Resource resource, string at, bool first)
    {
        var support = ResourceKinds.Support(resource);
        foreach (var trouble in support.Programs.Distinct(StringComparer.Ordinal).Select(OfProgram).OfType<Sentence>())
        {
            yield return resource is OcfResource
                ? Finding(at + "/type", trouble) with { Code = DraftFinding.AgentMissing }
                : Finding(at, trouble);
        }

        if (resource is SystemdResource service && OfUnit(service.Unit) is { } unit)
            yield return Finding(at + "/unit", unit);
        var effect = first ? DraftEffect.Fails : DraftEffect.MayFail;
        if (resource is FilesystemResource disk && OfDevice(MountSource.Argument(disk.Device)) is { } device)
            yield return Finding(at + "/device", device, effect);
        if (resource is VmResource { Config: ['/', ..] config } && !IsOnMount(config) && !File.Exists(config))
            yield return Finding(at + "/config", $"there is no file {config}", effect);
        if (support.Directory is ['/', ..] directory && !IsOnMount(directory) && !Path.Exists(directory))
        {
            yield return Finding(resource is OcfResource ? at + "/parameters/directory" : at + "/directory",
                $"the mount point {directory} does not exist, and the start would create it", DraftEffect.None);
        }
    }

    private Sentence? OfProgram(string program) => IsOnMount(program) ? null : ProgramRun.Find(program) switch
    {
        null => (Sentence)$"there is no program {program}",
        var path when !ProgramRun.CanStart(path) => (Sentence)$"{path} is not executable",
        var path => ScriptHeader.Trouble(path),
    };

    private Sentence? OfDevice(string source) =>
        !IsOnMount(source) && new MountDevice(source, offset: null, LongestLookUp, end) is { IsMissing: true, Trouble: null }
            ? (Sentence)$"there is no device {source}"
            : null;

    /// <summary>It lies below a directory that the cluster mounts, and that is not mounted here now.</summary>
    private bool IsOnMount(string path)
    {
        _directories ??= [.. draft.Mounts.Select(resource => ResourceKinds.Support(resource).Directory).OfType<string>()
            .Select(directory => MountPoint.Resolve(directory, _mounts)).Where(directory => _mounts.All(m => m.Directory != directory))];
        return _directories.Count > 0 && path.StartsWith('/') && MountPoint.Resolve(path, _mounts) is var resolved
            && _directories.Exists(directory => resolved.StartsWith(directory + "/", StringComparison.Ordinal));
    }
}
