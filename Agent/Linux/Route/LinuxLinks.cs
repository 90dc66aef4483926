using System.Net.NetworkInformation;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>Links by rtnetlink(7).</summary>
internal sealed class LinuxLinks(NetlinkClient route) : ILinks
{
    public IReadOnlyList<Link> List() => route.Collect(LinkMessage.WriteDump, LinkMessage.Read, "list links");

    public void KeepDummy(string name, bool up = true)
    {
        var (link, asked) = (Find(name), $"create the device {name}");
        if (link is { NoArp: true } && link.Up == up)
            return;
        if (link is null)
        {
            var answer = route.Request((request, sequence) => LinkMessage.WriteCreate(request, sequence, name, "dummy"), asked);
            if (answer.Errno == Errno.NotSupported) // a bridge without ports serves on a kernel without the dummy driver
                answer = route.Request((request, sequence) => LinkMessage.WriteCreate(request, sequence, name, "bridge"), asked);
            if (answer.Errno != Errno.Exists)
                answer.OrThrow(asked);
        }

        route.Request((request, sequence) => LinkMessage.WriteUp(request, sequence, name, up, noArp: true), asked).OrThrow(asked);
    }

    public void SetDormant(string name, bool dormant)
    {
        var asked = $"set the operational state of {name}";
        route.Request((request, sequence) => LinkMessage.WriteDormant(request, sequence, name, dormant), asked).OrThrow(asked);
    }

    public void AddMacvlan(string name, Link parent, PhysicalAddress address)
    {
        var asked = $"create the device {name}";
        route.Request((request, sequence) => LinkMessage.WriteMacvlan(request, sequence, name, parent.Index, address), asked)
            .OrThrow(asked);
    }

    public void SetUp(string name)
    {
        var asked = $"bring {name} up";
        route.Request((request, sequence) => LinkMessage.WriteUp(request, sequence, name, up: true), asked).OrThrow(asked);
    }

    public void Remove(string name)
    {
        var asked = $"delete the device {name}";
        if (Find(name) is { } link)
            route.Request((request, sequence) => LinkMessage.WriteDelete(request, sequence, link.Index), asked).OrThrow(asked);
    }

    public void Watch(Action<Link> changed, CancellationToken cancellationToken)
    {
        using var socket = new NetlinkSocket(NetlinkConstants.Route, RouteConstants.LinkGroup);
        using var waiter = new EventLoopWaiter(capacity: 1);
        waiter.Add(socket.Handle);
        using var cancelled = cancellationToken.Register(waiter.Wake);
        TellAll(changed);
        while (!cancellationToken.IsCancellationRequested)
        {
            if (waiter.Wait(long.MaxValue).HasFlag(WaitEnd.Socket))
                Deliver(socket, changed);
        }
    }

    /// <exception cref="KernelException">ENODEV: no such interface.</exception>
    public Link Find(string name, string asked) => Find(name) ?? throw new KernelException(asked, Errno.NoDevice);

    /// <summary>Asks for this link alone: a host may have hundreds.</summary>
    public Link? Find(string name)
    {
        try
        {
            return route.Collect((request, sequence) => LinkMessage.WriteGet(request, sequence, name), LinkMessage.Read, "list links")
                .Find(link => link.Name == name);
        }
        catch (KernelException e) when (e.Errno is Errno.NoDevice or Errno.Range or Errno.Invalid) // the last two: too long for a name
        {
            return null;
        }
    }

    private void Deliver(NetlinkSocket socket, Action<Link> changed)
    {
        var errno = socket.Receive(out var datagram);
        if (errno == Errno.NoBuffers)
            TellAll(changed); // notices were lost
        else if (errno is not (0 or Errno.Again))
            throw new KernelException("watch links", errno);
        try
        {
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (LinkMessage.Read(message) is { } link)
                    changed(link);
            }
        }
        catch (NetlinkFormatException e)
        {
            throw new KernelException("watch links", Errno.BadMessage, e.Message);
        }
    }

    private void TellAll(Action<Link> changed)
    {
        foreach (var link in List())
            changed(link);
    }
}
