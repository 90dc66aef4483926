using System.Numerics;
using System.Runtime.InteropServices;
using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>The samples of one virtual service in some period, added up, and their stored form.</summary>
public sealed class TrafficSum
{
    /// <summary>The name under which the whole service is kept beside its real servers.</summary>
    public const string Service = "";

    private const byte Format = 1;

    private readonly Dictionary<string, TrafficValues> _values = new(StringComparer.Ordinal);
    private byte _slots;
    private int _otherSamples;

    public IReadOnlyDictionary<string, TrafficValues> Values => _values;

    /// <value>At how many sampling times the service's traffic was known.</value>
    public int Samples => BitOperations.PopCount(_slots) + _otherSamples;

    /// <summary>
    /// The rows of one service by their start. Directors that measured the same minute add their traffic, but a sampling time
    /// counts once, so that a failover neither halves nor doubles the rate.
    /// </summary>
    public static IEnumerable<(DateTimeOffset At, TrafficSum Sum)> Of(IEnumerable<TrafficRow> rows) =>
        rows.GroupBy(r => r.At).Select(period =>
        {
            var sum = new TrafficSum();
            foreach (var row in period)
                sum.Read(row.Content);
            return (period.Key, sum);
        });

    /// <param name="slot">Which sampling time of the minute, from 0 to 7.</param>
    public void Sampled(int slot) => _slots |= (byte)(1 << slot);

    public void Add(string name, TrafficValues values)
    {
        ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(_values, name, out _);
        sum = sum.Add(values);
    }

    /// <summary>Adds another period.</summary>
    public void Append(TrafficSum other)
    {
        _otherSamples += other.Samples;
        foreach (var (name, values) in other._values)
            Add(name, values);
    }

    public byte[] Write()
    {
        using var content = new MemoryStream();
        using var writer = new BinaryWriter(content);
        writer.Write(Format);
        writer.Write(_slots);
        writer.Write7BitEncodedInt(_otherSamples);
        foreach (var (name, v) in _values)
        {
            writer.Write(name);
            ReadOnlySpan<float> numbers =
                [v.Connections, v.InPackets, v.OutPackets, v.InBytes, v.OutBytes, v.Active, v.CheckMs, v.Passed, v.Checked];
            foreach (var number in numbers)
                writer.Write(number);
        }

        return content.ToArray();
    }

    private void Read(byte[] content)
    {
        using var reader = new BinaryReader(new MemoryStream(content));
        if (reader.ReadByte() != Format)
            return; // written by a newer replica
        _slots |= reader.ReadByte();
        _otherSamples += reader.Read7BitEncodedInt();
        while (reader.BaseStream.Position < content.Length)
            Add(reader.ReadString(), new(Next(), Next(), Next(), Next(), Next(), Next(), Next(), Next(), Next()));

        float Next() => reader.ReadSingle();
    }
}
