using System.Runtime.InteropServices;

namespace ClusterPortal.Agent.Linux.Serial;

/// <summary>
/// The kernel's struct termios (asm-generic/termbits.h). The C library's is avoided: glibc 2.42 changed what its speed values mean.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct TerminalSettings
{
    public const nuint Get = 0x5401; // asm-generic/ioctls.h TCGETS
    public const nuint Set = 0x5402; // TCSETS
    public const int FlushBoth = 2; // TCIOFLUSH

    private const uint EightBitsReadIgnoringModem = 0x30 | 0x80 | 0x800; // CS8 | CREAD | CLOCAL
    private const int MinimumIndex = 6; // VMIN
    private const int TimeIndex = 5; // VTIME

    public uint Input;
    public uint Output;
    public uint Control;
    public uint Local;
    public byte Discipline;
    public fixed byte Characters[19];

    /// <summary>Nothing is changed, echoed or waited for; a read without data is EAGAIN, so that an end of file is a line hung up.</summary>
    public void MakeRaw(int baud)
    {
        Input = Output = Local = 0;
        Control = EightBitsReadIgnoringModem | SpeedOf(baud);
        Characters[MinimumIndex] = 1;
        Characters[TimeIndex] = 0;
    }

    /// <exception cref="ArgumentOutOfRangeException">Not a speed that Linux has a constant for.</exception>
    private static uint SpeedOf(int baud) => baud switch
    {
        9_600 => 0x0D, // B9600
        19_200 => 0x0E,
        38_400 => 0x0F,
        57_600 => 0x1001,
        115_200 => 0x1002,
        230_400 => 0x1003,
        460_800 => 0x1004,
        _ => throw new ArgumentOutOfRangeException(nameof(baud), baud, "not a valid serial speed"),
    };
}
