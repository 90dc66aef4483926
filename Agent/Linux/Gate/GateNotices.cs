using System.Buffers.Binary;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>What has happened to the nftables tables of the filter.</summary>
internal enum TableChange
{
    None,

    /// <summary>Notifications were lost, as when a very large rule set is loaded.</summary>
    Unknown,
    Changed,
    Deleted,
}

/// <summary>
/// The kernel's notifications that concern the filter: other programs' nftables transactions, and changes of links, permanent addresses
/// and traffic control. Socket filters keep out the many that the agent causes by renewing leases and address lifetimes.
/// </summary>
internal sealed unsafe class GateNotices : IDisposable
{
    private const uint TablesGroup = 1 << 6; // NFNLGRP_NFTABLES
    private const uint HostGroups = 0x1 | 0x8 | 0x10 | 0x100; // RTMGRP_LINK, _TC, _IPV4_IFADDR, _IPV6_IFADDR
    private const int MostAtOnce = 10_000;
    private const int NewGeneration = 15; // NFT_MSG_NEWGEN, which ends each transaction
    private const ushort ProcessName = 3; // NFTA_GEN_PROC_NAME

    // linux/bpf_common.h
    private const ushort LoadWord = 0x20;
    private const ushort LoadByte = 0x30;
    private const ushort JumpEqual = 0x15;
    private const ushort JumpAnyBit = 0x45;
    private const ushort Return = 0x06;

    private readonly NetlinkWire _tables = new(NetlinkConstants.Netfilter, TablesGroup);
    private readonly NetlinkWire _host = new(NetlinkConstants.Route, HostGroups);
    private readonly EventLoopWaiter _waiter = new(capacity: 2);
    private bool _created;

    /// <param name="ownPort">The socket through which the agent changes its tables.</param>
    public GateNotices(uint ownPort)
    {
        const uint port = 12, type = 4, addressFlags = 18; // offsets in struct nlmsghdr and the struct ifaddrmsg after it
        Attach(_tables, [new(LoadWord, 0, 0, port), new(JumpEqual, 0, 1, BinaryPrimitives.ReverseEndianness(ownPort))]);
        Attach(_host,
        [
            new(LoadByte, 0, 0, type), new(JumpEqual, 1, 0, RouteConstants.NewAddress), new(JumpEqual, 0, 3, RouteConstants.DeleteAddress),
            new(LoadByte, 0, 0, addressFlags), new(JumpAnyBit, 1, 0, HostSurvey.Permanent),
        ]);
        _waiter.Add(_tables.Handle);
        _waiter.Add(_host.Handle);
    }

    /// <summary>How many transactions of nft(8) have created a table of the filter, as loading a saved rule set does.</summary>
    public int Loads { get; private set; }

    /// <summary>The last <see cref="TakeTableChange"/> found that notifications were lost.</summary>
    public bool Overflowed { get; private set; }

    /// <param name="deadline">A reading of <see cref="BootClock.Ticks"/>.</param>
    public void Wait(long deadline, CancellationToken cancellationToken)
    {
        using var cancelled = cancellationToken.Register(_waiter.Wake);
        _waiter.Wait(deadline);
    }

    public void Wake() => _waiter.Wake();

    /// <summary>The gravest change since the last call.</summary>
    public TableChange TakeTableChange()
    {
        var gravest = TableChange.None;
        Overflowed = false;
        for (var i = 0; i < MostAtOnce && IsReadable(_tables); i++)
        {
            var change = _tables.Receive(out var datagram) == 0 ? ChangeIn(datagram) : TableChange.Unknown;
            Overflowed |= change == TableChange.Unknown;
            gravest = change > gravest ? change : gravest;
        }

        return gravest;
    }

    public bool TakeHostChange()
    {
        var count = 0;
        for (; count < MostAtOnce && IsReadable(_host); count++)
            _ = _host.Receive(out _);
        return count > 0;
    }

    public void Dispose()
    {
        _waiter.Dispose();
        _tables.Dispose();
        _host.Dispose();
    }

    // Each message about a table, chain, rule, set or element names its table in attribute 1.
    private TableChange ChangeIn(ReadOnlySpan<byte> datagram)
    {
        var change = TableChange.None;
        foreach (var message in new NetlinkMessages(datagram))
        {
            var type = message.Type & 0xff;
            foreach (var attribute in message.Attributes(sizeof(NftHeader)))
            {
                if (type == NewGeneration && attribute.Type == ProcessName)
                {
                    Loads += _created && attribute.Text == "nft" ? 1 : 0;
                    _created = false;
                }
                else if (attribute.Type == NftConstants.TableName && attribute.Text == GateTable.Name)
                {
                    _created |= type == NftConstants.NewTable;
                    change = type == NftConstants.DeleteTable || change == TableChange.Deleted ? TableChange.Deleted : TableChange.Changed;
                }
            }
        }

        return change;
    }

    private static bool IsReadable(NetlinkWire wire)
    {
        var entry = new PollEntry { Descriptor = (int)wire.Handle.DangerousGetHandle(), Asked = PollEntry.In };
        return Libc.Poll(&entry, 1, 0) > 0;
    }

    /// <param name="tests">Go on to the next instruction after them to drop the notification, skip one to keep it.</param>
    private static void Attach(NetlinkWire wire, ReadOnlySpan<SocketFilterStep> tests)
    {
        const int socketLevel = 1, attachFilter = 26; // SOL_SOCKET, SO_ATTACH_FILTER
        fixed (SocketFilterStep* steps = (SocketFilterStep[])[.. tests, new(Return, 0, 0, 0), new(Return, 0, 0, uint.MaxValue)])
        {
            var filter = new SocketFilter((ushort)(tests.Length + 2), (nint)steps);
            var answer = Libc.SetOption((FileDescriptor)wire.Handle, socketLevel, attachFilter, &filter, (uint)sizeof(SocketFilter));
            Errno.OrThrow(answer, "filter the kernel's notifications");
        }
    }
}
