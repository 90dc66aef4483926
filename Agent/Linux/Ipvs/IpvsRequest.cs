using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>The requests of the family IPVS.</summary>
internal static class IpvsRequest
{
    private const ushort Change = NetlinkConstants.Request | NetlinkConstants.Acknowledge;
    private const ushort Dump = NetlinkConstants.Request | NetlinkConstants.Dump;

    /// <summary>Goes on after what is written: changes travel many at a time.</summary>
    public static void Write(NetlinkRequest request, ushort family, uint sequence, IpvsOperation operation, ushort flags = Change)
    {
        var writer = request.Continue();
        using (writer.Message(family, flags, sequence))
        {
            switch (operation)
            {
                case AddService add:
                    Command(writer, IpvsConstants.NewService);
                    IpvsServiceMessage.Write(writer, add.Service);
                    break;
                case EditService edit:
                    Command(writer, IpvsConstants.SetService);
                    IpvsServiceMessage.Write(writer, edit.Service);
                    break;
                case DeleteService delete:
                    Command(writer, IpvsConstants.DeleteService);
                    IpvsServiceMessage.WriteKey(writer, delete.Service);
                    break;
                case AddDestination add:
                    Command(writer, IpvsConstants.NewDestination);
                    IpvsServiceMessage.WriteKey(writer, add.Service);
                    IpvsDestinationMessage.Write(writer, add.Destination);
                    break;
                case EditDestination edit:
                    Command(writer, IpvsConstants.SetDestination);
                    IpvsServiceMessage.WriteKey(writer, edit.Service);
                    IpvsDestinationMessage.Write(writer, edit.Destination);
                    break;
                case DeleteDestination delete:
                    Command(writer, IpvsConstants.DeleteDestination);
                    IpvsServiceMessage.WriteKey(writer, delete.Service);
                    IpvsDestinationMessage.WriteKey(writer, delete.Destination);
                    break;
                default:
                    throw new ArgumentException($"{operation.GetType().Name} is not an operation on an IPVS table.", nameof(operation));
            }
        }
    }

    /// <summary>A dump of all that the command lists.</summary>
    public static void WriteDump(NetlinkRequest request, ushort family, uint sequence, byte command) => WriteBare(request, family, sequence, command, Dump);

    /// <summary>A question with one answer.</summary>
    public static void WriteGet(NetlinkRequest request, ushort family, uint sequence, byte command) =>
        WriteBare(request, family, sequence, command, NetlinkConstants.Request);

    /// <summary>Zero or flush: of one service, or of all.</summary>
    public static void WriteChange(NetlinkRequest request, ushort family, uint sequence, byte command, IpvsServiceKey? service = null)
    {
        var writer = request.Writer();
        using (writer.Message(family, Change, sequence))
        {
            Command(writer, command);
            if (service is { } key)
                IpvsServiceMessage.WriteKey(writer, key);
        }
    }

    public static void WriteTimeouts(NetlinkRequest request, ushort family, uint sequence, IpvsTimeouts timeouts)
    {
        var writer = request.Writer();
        using (writer.Message(family, Change, sequence))
        {
            Command(writer, IpvsConstants.SetTimeouts);
            writer.Put(IpvsConstants.TimeoutTcp, timeouts.Tcp);
            writer.Put(IpvsConstants.TimeoutTcpFin, timeouts.TcpFin);
            writer.Put(IpvsConstants.TimeoutUdp, timeouts.Udp);
        }
    }

    public static void WriteStart(NetlinkRequest request, ushort family, uint sequence, IpvsSyncDaemon daemon)
    {
        var writer = request.Writer();
        using (writer.Message(family, Change, sequence))
        {
            Command(writer, IpvsConstants.NewDaemon);
            IpvsDaemonMessage.Write(writer, daemon);
        }
    }

    /// <summary>
    /// With a harmless question behind it, whose acknowledgement is waited for: a daemon stopped before its thread ever ran makes kthread_stop
    /// answer EINTR, which netlink_rcv_skb passes over without an answer.
    /// </summary>
    public static void WriteStop(NetlinkRequest request, ushort family, uint stop, uint question, IpvsSyncState state)
    {
        var writer = request.Writer();
        using (writer.Message(family, NetlinkConstants.Request, stop))
        {
            Command(writer, IpvsConstants.DeleteDaemon);
            IpvsDaemonMessage.WriteState(writer, state);
        }

        using (writer.Message(family, Change, question))
            Command(writer, IpvsConstants.GetInfo);
    }

    public static void WriteDestinationDump(NetlinkRequest request, ushort family, uint sequence, IpvsServiceKey service)
    {
        var writer = request.Writer();
        using (writer.Message(family, Dump, sequence))
        {
            Command(writer, IpvsConstants.GetDestination);
            IpvsServiceMessage.WriteKey(writer, service);
        }
    }

    private static void WriteBare(NetlinkRequest request, ushort family, uint sequence, byte command, ushort flags)
    {
        var writer = request.Writer();
        using (writer.Message(family, flags, sequence))
            Command(writer, command);
    }

    private static void Command(NetlinkWriter writer, byte command) =>
        writer.Header(new GenericHeader { Command = command, Version = IpvsConstants.Version });
}
