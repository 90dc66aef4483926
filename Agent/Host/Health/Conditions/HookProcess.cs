using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>The running hook of one group. A hook outlives the agent, so a file lets the next agent wait for it too.</summary>
/// <param name="prefix">Of the file's path.</param>
internal sealed class HookProcess(string prefix, string group)
{
    private readonly string _file = $"{prefix}.hook-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(group)))}";
    private volatile string? _process;

    public bool Runs => Id is not null;

    private int? Id =>
        _process is { } process && ProcessGroup.IdIfAlive(process) is { } id ? int.Parse(id, CultureInfo.InvariantCulture) : null;

    /// <summary>Takes over the hook that an earlier agent left running, if any.</summary>
    public void Inherit() => OnDisk(() => _process = File.ReadAllText(_file));

    public void Started(int id) => OnDisk(() =>
    {
        _process = ProcessGroup.Identify(id);
        Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
        File.WriteAllText(_file, _process);
    });

    public void Ended()
    {
        _process = null;
        OnDisk(() => File.Delete(_file));
    }

    public void Send(Signal signal)
    {
        if (Id is { } id)
            ProcessSignal.SendToGroup(id, signal);
    }

    private static void OnDisk(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without the file, hooks still keep their order within one run of the agent.
        }
    }
}
