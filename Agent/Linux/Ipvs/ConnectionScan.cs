using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>The entries that one pass over the connection table has found. Only those cost memory.</summary>
/// <param name="Examined">How many entries were read.</param>
public sealed record ConnectionScan(IReadOnlyList<IpvsConnection> Found, long Examined, ConnectionListEnd End)
{
    /// <summary>Far more than a line, and below the size at which an array counts as a large object.</summary>
    private const int BufferLength = 32 * 1024;

    /// <param name="table">The text of <c>/proc/net/ip_vs_conn</c>.</param>
    /// <param name="isTimeUp">Asked after each read. The kernel returns a page at a time.</param>
    public static ConnectionScan Of(Stream table, Func<ConnectionLine, bool> matches, int limit, Func<bool> isTimeUp)
    {
        var found = new List<IpvsConnection>();
        var examined = 0L;
        var buffer = new byte[BufferLength];
        var unfinished = 0;
        while (table.Read(buffer.AsSpan(unfinished)) is > 0 and var length)
        {
            ReadOnlySpan<byte> rest = buffer.AsSpan(0, unfinished + length);
            while (rest.IndexOf((byte)'\n') is >= 0 and var end)
            {
                var text = rest[..end];
                rest = rest[(end + 1)..];
                if (!ConnectionLine.TryParse(text, out var line))
                    continue;
                examined++;
                if (!matches(line) || IpvsConnection.Parse(Encoding.UTF8.GetString(text)) is not { } connection)
                    continue;
                if (found.Count == limit)
                    return new(found, examined, ConnectionListEnd.Limit);
                found.Add(connection);
            }

            if (isTimeUp())
                return new(found, examined, ConnectionListEnd.Time);
            rest.CopyTo(buffer);
            unfinished = rest.Length;
        }

        return new(found, examined, ConnectionListEnd.Complete);
    }
}
