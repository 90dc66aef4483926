using System.IO.Pipes;
using System.Text;

namespace ClusterPortal.Agent.Host.Platform.Programs;

/// <summary>Reads one of a program's streams to its end and keeps the last 64 kB, so that a talkative program neither stops nor fills the memory.</summary>
internal sealed class ProgramOutput
{
    private const int Longest = 65_536;

    private readonly StringBuilder _text = new();
    private readonly PipeStream _pipe;
    private readonly Task _reading;

    // On another thread from the start: reads of endless output never have to wait, and would keep the caller from its timeout.
    public ProgramOutput(StreamReader reader, Action<string>? eachLine = null)
    {
        _pipe = (PipeStream)reader.BaseStream;
        _reading = Task.Run(() => ReadAsync(reader, eachLine));
    }

    /// <summary>What came until the stream ended, or until that time: a daemon that the program left behind may hold it open for ever.</summary>
    public string Take(TimeSpan longest)
    {
        _reading.Wait(longest);
        lock (_text)
            return _text.ToString();
    }

    /// <summary>After <see cref="Take"/>: a stream that a daemon still holds goes to a reader that outlives the agent.</summary>
    public void LeaveTo(string daemon)
    {
        if (!_reading.IsCompleted && OutputRelay.Start(_pipe, daemon))
            _pipe.Dispose();
    }

    private async Task ReadAsync(StreamReader reader, Action<string>? eachLine)
    {
        var buffer = new char[4_096];
        try
        {
            while (eachLine is not null && await reader.ReadLineAsync() is { } line)
                eachLine(line);
            while (await reader.ReadAsync(buffer) is > 0 and var read)
                Keep(buffer.AsSpan(0, read));
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // Closed under it: what was read so far counts.
        }
    }

    private void Keep(ReadOnlySpan<char> read)
    {
        lock (_text)
        {
            _text.Append(read);
            if (_text.Length > Longest)
                _text.Remove(0, _text.Length - Longest)[0] = '…'; // the portal's redactor looks for the rest of a secret after this mark
        }
    }
}
