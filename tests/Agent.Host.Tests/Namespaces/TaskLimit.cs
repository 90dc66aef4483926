using System.Globalization;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>A control group of the test's own, in which processes and threads can be refused.</summary>
internal sealed class TaskLimit : IDisposable
{
    private const string Root = "/sys/fs/cgroup";

    private readonly string _folder;

    public TaskLimit(string suffix = "")
    {
        var parent = Directory.Exists(Root + "/pids") ? Root + "/pids" : Root;
        _folder = Directory.CreateDirectory($"{parent}/clusterportal-test-{Guid.NewGuid():N}{suffix}").FullName;
    }

    public string Name => Path.GetFileName(_folder);

    /// <value>How many forks and threads it has refused.</value>
    public int Refusals => int.Parse(File.ReadLines(_folder + "/pids.events").First().Split(' ')[1], CultureInfo.InvariantCulture);

    public void Add(int process) => File.WriteAllText(_folder + "/cgroup.procs", $"{process}");

    public void Allow(int tasks) => File.WriteAllText(_folder + "/pids.max", $"{tasks}");

    public void Lift() => File.WriteAllText(_folder + "/pids.max", "max");

    /// <summary>After its processes have been ended.</summary>
    public void Dispose()
    {
        Lift();
        Wait.Until(() => File.ReadAllText(_folder + "/cgroup.procs") is "", "the control group becomes empty");
        Directory.Delete(_folder);
    }
}
