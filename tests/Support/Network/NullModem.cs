using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ClusterPortal.Tests.Support;

/// <summary>Two serial lines (pseudoterminals, pty(7)) with a crossed cable between them. No child process inherits them.</summary>
public sealed partial class NullModem : IDisposable
{
    private const int ReadWrite = 2 | 0x100 | 0x800 | 0x80000; // O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC
    private const nuint Unlock = 0x40045431; // TIOCSPTLCK
    private const nuint Number = 0x80045430; // TIOCGPTN

    private readonly SafeFileHandle[] _masters = new SafeFileHandle[2];
    private readonly SafeFileHandle[] _held = new SafeFileHandle[2]; // so that a line nobody has opened yet is not hung up
    private readonly Thread _cable;
    private volatile bool _ending;

    public NullModem()
    {
        for (var i = 0; i < 2; i++)
        {
            _masters[i] = Open("/dev/ptmx", ReadWrite);
            var number = 0;
            if (_masters[i].IsInvalid || Control(_masters[i], Unlock, ref number) != 0 || Control(_masters[i], Number, ref number) != 0)
                throw new InvalidOperationException("There is no pseudoterminal.");
            Devices[i] = $"/dev/pts/{number}";
            _held[i] = Open(Devices[i], ReadWrite);
        }

        _cable = new Thread(Carry) { IsBackground = true, Name = "null modem" };
        _cable.Start();
    }

    public string[] Devices { get; } = new string[2];

    /// <summary>Bytes that reach the line's device from nowhere.</summary>
    public void Noise(int line, ReadOnlySpan<byte> bytes) => Write(_masters[line], ref MemoryMarshal.GetReference(bytes), bytes.Length);

    public void HangUp()
    {
        _ending = true;
        _cable.Join();
        foreach (var handle in (SafeFileHandle[])[.. _masters, .. _held])
            handle.Dispose();
    }

    public void Dispose() => HangUp();

    private void Carry()
    {
        var bytes = new byte[4096];
        while (!_ending)
        {
            var moved = false;
            for (var i = 0; i < 2; i++)
            {
                var length = Read(_masters[i], ref bytes[0], bytes.Length);
                for (nint sent = 0; sent < length && !_ending;)
                    sent += Math.Max(0, Write(_masters[1 - i], ref bytes[sent], length - sent));
                moved |= length > 0;
            }

            if (!moved)
                Thread.Sleep(1);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeFileHandle fd, nuint request, ref int argument);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(SafeFileHandle fd, ref byte buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(SafeFileHandle fd, ref byte buffer, nint count);
}
