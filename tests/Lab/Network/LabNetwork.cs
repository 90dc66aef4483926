[assembly: CollectionBehavior(DisableTestParallelization = true)] // one processor

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>A <see cref="TestNetwork"/> whose hosts have names, and each a thread in its namespace.</summary>
internal sealed class LabNetwork : IDisposable
{
    private readonly List<LabHost> _hosts;
    private readonly List<LabHost> _replaced = [];

    public LabNetwork(params IReadOnlyList<(string Name, string[] Eth0, string[] Eth1)> hosts)
    {
        Cables = new TestNetwork([.. hosts.Select(host => (host.Eth0, host.Eth1))]);
        _hosts = [.. hosts.Select((host, index) => Enter(host.Name, index + 1))];
    }

    public TestNetwork Cables { get; }

    public LabHost this[string name] => _hosts.Single(h => h.Name == name);

    public int NumberOf(string name) => _hosts.IndexOf(this[name]) + 1;

    /// <summary>Neither cable of the host carries anything from now on, and no other host sees a link go down.</summary>
    public void Disconnect(string name) =>
        Tool.Ip(Cables.Switch, $"link set n{NumberOf(name)}e0 nomaster", $"link set n{NumberOf(name)}e1 nomaster");

    /// <inheritdoc cref="TestNetwork.Reboot"/>
    public void Reboot(string name)
    {
        var number = NumberOf(name);
        _replaced.Add(this[name]);
        Cables.Reboot(number);
        _hosts[number - 1] = Enter(name, number);
    }

    public void Dispose()
    {
        foreach (var host in _hosts.Concat(_replaced))
            host.Dispose();
        Cables.Dispose();
    }

    private LabHost Enter(string name, int number) => new(name, Cables.Host(number), TestNetwork.Hardware(number));
}
