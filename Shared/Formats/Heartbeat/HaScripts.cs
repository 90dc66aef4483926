using System.Collections.Frozen;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>Scripts of haresources other than addresses and directors: OCF agents that heartbeat wrapped, file systems, init scripts.</summary>
internal static partial class HaScripts
{
    /// <value>Parameters of the wrapped OCF agents, in the order of the script's arguments (resource.d/* of heartbeat 3.0.6).</value>
    private static readonly FrozenDictionary<string, string[]> Wrapped = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["apache"] = ["configfile"],
        ["AudibleAlarm"] = ["nodelist"],
        ["db2"] = ["instance"],
        ["Delay"] = ["startdelay", "stopdelay", "mondelay"],
        ["ICP"] = ["driveid", "device"],
        ["ids"] = ["informixdir", "informixserver", "onconfig"],
        ["IPsrcaddr"] = ["ipaddress"],
        ["LinuxSCSI"] = ["scsi"],
        ["LVM"] = ["volgrpname"],
        ["portblock"] = ["protocol", "portno", "action"],
        ["Raid1"] = ["raidconf", "raiddev"],
        ["ServeRAID"] = ["serveraid", "mergegroup"],
        ["WAS"] = ["config"],
        ["WinPopup"] = ["hostfile"],
        ["Xinetd"] = ["service"],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>heartbeat waited for a script without limit; a database may need minutes.</summary>
    private const int TimeoutMs = 300_000;

    /// <param name="script">The script itself, if it is among the files.</param>
    public static Resource? Read(HaResource source, SourceFile? script)
    {
        var resource = source.Script switch
        {
            "Filesystem" => Filesystem(source),
            "OCF" => Wrapper(source),
            "WAS" when source.Arguments is [var port] && port.All(char.IsAsciiDigit) => Ocf(source, ["port"]),
            _ when Wrapped.TryGetValue(source.Script, out var parameters) => Ocf(source, parameters),
            _ => (Resource)Lsb(source, script),
        };
        return resource is null ? null : resource with { StartTimeoutMs = TimeoutMs, StopTimeoutMs = TimeoutMs };
    }

    /// <summary>The imported copy of a script. Of several with its name, that whose directories agree best with its path.</summary>
    public static SourceFile? Find(string script, IEnumerable<SourceFile> files)
    {
        var path = Includes.Segments(script);
        int Shared(SourceFile file) =>
            Enumerable.Reverse(path).Zip(Enumerable.Reverse(file.Path)).TakeWhile(p => p.First == p.Second).Count();
        // opt/a/ctl is a copy of /opt/a/ctl, and so not of /opt/b/ctl.
        return files.Where(file => Shared(file) is > 0 and var shared
            && (shared == path.Length || !file.Path.Contains(path[0], StringComparer.Ordinal))).MaxBy(Shared);
    }

    /// <summary>The script's arguments for an agent that heartbeat wraps; null where it has none for a parameter.</summary>
    public static IReadOnlyList<string>? Arguments(OcfResource resource)
    {
        if (!Wrapped.TryGetValue(resource.Type, out var names))
            return null;
        var given = names.TakeWhile(resource.Parameters.ContainsKey).Select(n => resource.Parameters[n]).ToList();
        return given.Count == resource.Parameters.Count ? given : null;
    }

    private static FilesystemResource? Filesystem(HaResource source)
    {
        if (source.Arguments.Count < 2)
        {
            source.Line.Error(source.Column, $"Filesystem needs a device, a directory and a type: Filesystem::/dev/sdb1::/data::ext4.");
            return null;
        }
        var (device, directory, type) =
            (MountSource.Argument(source.Arguments[0]), source.Arguments[1], source.Arguments.ElementAtOrDefault(2));
        type ??= device.Contains(":/", StringComparison.Ordinal) ? "nfs" : "auto";
        source.Line.Translated($"Filesystem: {device} ({type}) is mounted on {directory}.");
        return new FilesystemResource
        {
            Name = "fs-" + ImportedNames.Plain(directory[(directory.TrimEnd('/').LastIndexOf('/') + 1)..]),
            Device = device,
            Directory = directory,
            FsType = type,
            Options = source.Arguments.Count > 3 ? source.Arguments[3] : null,
            // Two NFS clients do no harm to each other; two mounts of one device do.
            Exclusive = type is not ("nfs" or "nfs4" or "cifs"),
        };
    }

    private static OcfResource Ocf(HaResource source, string[] names)
    {
        var parameters = new SortedDictionary<string, string>(StringComparer.Ordinal);
        for (var i = 0; i < source.Arguments.Count; i++)
        {
            if (i < names.Length)
                parameters[names[i]] = source.Arguments[i];
            else
                source.Line.Warning(source.Column, $"{source.Script} takes {names.Length} arguments; {source.Arguments[i]} is left out.");
        }
        source.Line.Translated($"{source.Script} becomes the OCF agent heartbeat:{source.Script}, which is in the package resource-agents.");
        return new OcfResource { Name = ImportedNames.Plain(source.Script), Type = source.Script, Parameters = parameters };
    }

    /// <summary><c>OCF::agent::instance</c> keeps its parameters in a file of their own.</summary>
    private static OcfResource? Wrapper(HaResource source)
    {
        if (source.Arguments is not [var type, var instance])
        {
            source.Line.Error(source.Column, $"OCF needs an agent and an instance: OCF::pgsql::main.");
            return null;
        }
        source.Line.Warning(source.Column,
            $"The OCF agent {type} starts without parameters. Add those of /etc/ha.d/conf/OCF/{type}/{instance} to the resource.");
        return new OcfResource { Name = ImportedNames.Plain(instance), Type = type };
    }

    private static LsbResource Lsb(HaResource source, SourceFile? script)
    {
        source.Line.Translated($"{source.Script} is run as an init script, from /etc/ha.d/resource.d or /etc/init.d. Where it is a systemd unit today, change its kind to systemd.");
        var resource = new LsbResource { Name = ImportedNames.Plain(source.Script), Script = source.Script, Arguments = source.Arguments, StatusWords = true };
        // Scripts such as killnfsd do their work whatever the action, so a monitor would repeat it.
        if (script?.Statements.Any(StatusAction().IsMatch)
            ?? !Path.GetFileName(source.Script).StartsWith("kill", StringComparison.Ordinal))
            return resource;
        source.Line.Translated($"{source.Script} has no status action, so it is not monitored.");
        return resource with { MonitorIntervalMs = 0 };
    }

    /// <summary>The word, but not in a variable, a path or the usage text.</summary>
    [GeneratedRegex(@"(?<![$\w{/.-])status(?![\w=])(?<![Uu]sage.{0,200})", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex StatusAction();
}
