using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace ClusterPortal.Server.Data;

/// <summary>An agent that is connected to a replica. Ages count back from when the roster was written, so no clocks are compared.</summary>
/// <param name="Turn">The turn in which its row of <c>shared_reports</c> was written; 0: there is none yet.</param>
/// <param name="ArrivedMs">The age of that report.</param>
/// <param name="ConfirmedMs">The age of the agent's last word that this is its state.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct RosterEntry(Guid Agent, int Turn, int ArrivedMs, int ConfirmedMs)
{
    private const int Size = 28;

    public static byte[] Pack(IReadOnlyList<RosterEntry> entries)
    {
        var packed = new byte[entries.Count * Size];
        for (var i = 0; i < entries.Count; i++)
        {
            var to = packed.AsSpan(i * Size);
            _ = entries[i].Agent.TryWriteBytes(to);
            BinaryPrimitives.WriteInt32LittleEndian(to[16..], entries[i].Turn);
            BinaryPrimitives.WriteInt32LittleEndian(to[20..], entries[i].ArrivedMs);
            BinaryPrimitives.WriteInt32LittleEndian(to[24..], entries[i].ConfirmedMs);
        }

        return packed;
    }

    public static RosterEntry[] Unpack(ReadOnlySpan<byte> packed)
    {
        var entries = new RosterEntry[packed.Length / Size];
        for (var i = 0; i < entries.Length; i++)
        {
            var from = packed[(i * Size)..];
            entries[i] = new(new Guid(from[..16]), BinaryPrimitives.ReadInt32LittleEndian(from[16..]),
                BinaryPrimitives.ReadInt32LittleEndian(from[20..]), BinaryPrimitives.ReadInt32LittleEndian(from[24..]));
        }

        return entries;
    }
}
