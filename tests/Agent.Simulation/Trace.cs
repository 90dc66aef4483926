using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What happened, as one number (after FNV-1a) that is the same for the same seed, and as lines when someone reads along.</summary>
public sealed class Trace(Scheduler scheduler, TextWriter? log)
{
    private const ulong Prime = 1_099_511_628_211;

    public ulong Hash { get; private set; } = 14_695_981_039_346_656_037;

    public bool Logging => log is not null;

    public void Add(long a, long b = 0, long c = 0)
    {
        Mix(scheduler.Now);
        Mix(a);
        Mix(b);
        Mix(c);
    }

    public void Add(ReadOnlySpan<byte> bytes)
    {
        for (; bytes.Length >= sizeof(long); bytes = bytes[sizeof(long)..])
            Mix(BinaryPrimitives.ReadInt64LittleEndian(bytes));
        foreach (var value in bytes)
            Mix(value);
    }

    public void Write(string who, [InterpolatedStringHandlerArgument("")] ref LineHandler line)
    {
        if (log is null)
            return;
        log.Write((scheduler.Now / 10_000_000m).ToString("0.0000000", CultureInfo.InvariantCulture).PadLeft(14));
        log.Write("  ");
        log.Write(who.PadRight(8));
        log.WriteLine(line.Text);
    }

    /// <summary>Eight bytes at a time; turned, so that high bits count too.</summary>
    private void Mix(long value) => Hash = ulong.RotateLeft((Hash ^ (ulong)value) * Prime, 29);
}

/// <summary>Formats a line only when it will be read.</summary>
[InterpolatedStringHandler]
public ref struct LineHandler
{
    private DefaultInterpolatedStringHandler _inner;
    private readonly bool _enabled;

    public LineHandler(int literalLength, int formattedCount, Trace trace, out bool enabled)
    {
        enabled = _enabled = trace.Logging;
        if (enabled)
            _inner = new DefaultInterpolatedStringHandler(literalLength, formattedCount, CultureInfo.InvariantCulture);
    }

    public string Text => _enabled ? _inner.ToStringAndClear() : "";

    public void AppendLiteral(string value) => _inner.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _inner.AppendFormatted(value);

    public void AppendFormatted<T>(T value, string format) => _inner.AppendFormatted(value, format);
}
