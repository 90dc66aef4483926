using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>
/// Looks at what others may change in the kernel, on a thread of its own: carriers as they change, and the hardware
/// addresses of the other directors, whose packets a director that is also a real server lets pass.
/// </summary>
public sealed partial class KernelWatch : IDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HardwareInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ArpWait = TimeSpan.FromMilliseconds(200);

    private readonly IKernel _kernel;
    private readonly AgentLoop _loop;
    private readonly string _node;
    private readonly ILogger _log;
    private readonly Worker _worker = new("watch");
    private readonly CancellationTokenSource _end = new();
    private readonly Task _links;
    private readonly LinkUses _uses;
    private readonly Dictionary<int, string> _names = [];
    private ClusterTopology _topology;
    private string _hardware = "";
    private bool _isLearningDue;
    private IReadOnlyList<string> _warnings = [];

    public KernelWatch(IKernel kernel, AgentLoop loop, string node, ClusterTopology topology, ILogger<KernelWatch> log)
    {
        _kernel = kernel;
        _loop = loop;
        _node = node;
        _topology = topology;
        _log = log;
        _uses = new LinkUses(kernel, node, loop.Post);
        _worker.Post(LearnHardware);
        _links = Threads.Start("links", WatchLinks);
    }

    /// <summary>Words for the report. Readable from any thread.</summary>
    public IReadOnlyList<string> Warnings => Volatile.Read(ref _warnings);

    public void Follow(ClusterTopology topology) => _worker.Post(() =>
    {
        _topology = topology;
        Learn();
    });

    public void Dispose()
    {
        _end.Cancel();
        _worker.Dispose();
        if (_links.Wait(TimeSpan.FromSeconds(2)))
            _end.Dispose();
    }

    private void WatchLinks()
    {
        while (!_end.IsCancellationRequested)
        {
            Try(() =>
            {
                _kernel.Links.Watch(LinkChanged, _end.Token);
                return true;
            });
            _end.Token.WaitHandle.WaitOne(RetryInterval); // after a refusal only
        }
    }

    // An interface that gets another name is lost under its old one.
    private void LinkChanged(Link link)
    {
        if (_names.Remove(link.Index, out var before) && before != link.Name)
            Tell(link with { Name = before, Up = false, Carrier = false });
        if (link.Up)
            _names[link.Index] = link.Name;
        Tell(link);
        if (link is { Up: true, Carrier: true } && _uses.LacksLink && !Interlocked.Exchange(ref _isLearningDue, true))
            _worker.Post(Learn); // this may be the missing one under its new name
    }

    private void Tell(Link link)
    {
        _uses.Changed(link);
        _loop.LinkChanged(link);
    }

    private void LearnHardware()
    {
        Learn();
        _worker.PostAt(LeaseClock.Now + HardwareInterval, LearnHardware);
    }

    private void Learn()
    {
        Volatile.Write(ref _isLearningDue, false);
        Try(() =>
        {
            Volatile.Write(ref _warnings, PathWires.Warnings(_topology, _node, _kernel.Links.List(), _kernel.Addresses.List()));
            _uses.Learn(_topology);
            return true;
        });
        if (!IsLocalNode())
            return;
        var learned = new SortedDictionary<string, PhysicalAddress>(StringComparer.Ordinal);
        foreach (var address in DirectorAddresses())
        {
            Try(() =>
            {
                if (_kernel.Addresses.InterfaceFor(address) is not { } name)
                    return false;
                foreach (var hardware in _kernel.Announcer.WhoHas(name, address, ArpWait))
                    learned[hardware.ToString()] = hardware;
                return true;
            });
        }

        var now = string.Join(' ', learned.Keys);
        if (now == _hardware || learned.Count == 0)
            return;
        _hardware = now;
        _loop.PassFrom([.. learned.Values]);
    }

    private bool IsLocalNode()
    {
        var own = new HashSet<IPAddress>();
        return Try(() =>
        {
            own.UnionWith(_kernel.Addresses.List().Select(a => a.Address));
            return _topology.VirtualServices.Any(v => v.RealServers.Any(r => IPAddress.TryParse(r.Address, out var address) && own.Contains(address)));
        });
    }

    /// <summary>Where the other directors are reached: their real-server addresses, and their own on the paths.</summary>
    private IEnumerable<IPAddress> DirectorAddresses()
    {
        foreach (var node in _topology.Nodes)
        {
            if (node.Name == _node || !node.Roles.Contains(NodeRole.Director))
                continue;
            foreach (var declared in node.Addresses)
            {
                if (IPAddress.TryParse(declared.Address, out var address))
                    yield return address;
            }
        }
    }

    private bool Try(Func<bool> ask)
    {
        try
        {
            return ask();
        }
        catch (KernelException e)
        {
            LogRefused(e.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Debug, "cannot read the kernel's network state: {Reason}")]
    private partial void LogRefused(string reason);
}
