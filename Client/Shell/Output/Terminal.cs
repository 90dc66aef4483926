using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Client.Shell.Errors;
using Microsoft.Win32.SafeHandles;

namespace ClusterPortal.Client.Shell.Output;

/// <summary>The only way to standard output and standard error. Text from the portal or a file cannot control the terminal.</summary>
internal static partial class Terminal
{
    private const int BrokenPipe = 32; // EPIPE

    private static readonly TimeSpan LongestQuestion = TimeSpan.FromMinutes(10);
    private static Stream _out = OpenOutput();

    /// <value>A person can see a question and answer it.</value>
    public static bool IsInteractive => !Console.IsInputRedirected && !Console.IsErrorRedirected;

    /// <summary>Anything but yes is no, and so is silence.</summary>
    public static async Task<bool> ConfirmAsync(string question, CancellationToken cancel)
    {
        await Console.Error.WriteAsync($"{question} [y/N] ", cancel);
        try
        {
            var answer = await Task.Run(ReadLine, cancel).WaitAsync(LongestQuestion, cancel);
            return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
        }
        catch (TimeoutException)
        {
            return false;
        }

        // Console.ReadLine would switch the terminal's echo off, and leave it so if nobody answers.
        static string? ReadLine()
        {
            using var input = new StreamReader(new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0));
            return input.ReadLine();
        }
    }

    public static void Line(string text) => Lines([text]);

    public static void Lines(IEnumerable<string> lines)
    {
        var text = new ArrayBufferWriter<byte>();
        foreach (var line in lines)
        {
            Encoding.UTF8.GetBytes(Safe(line), text);
            text.Write("\n"u8);
        }

        Write(text.WrittenSpan);
    }

    /// <summary>Sends all that the work prints to standard error, so that a document in JSON or YAML can follow alone.</summary>
    public static async Task<T> AsNotesAsync<T>(Func<Task<T>> work)
    {
        var (results, console) = (_out, Console.Out);
        _out = Console.OpenStandardError();
        Console.SetOut(Console.Error);
        try
        {
            return await work();
        }
        finally
        {
            _out = results;
            Console.SetOut(console);
        }
    }

    /// <summary>Progress, warnings and errors. They may quote the command line, so API tokens are masked.</summary>
    public static void Note(string text) => Console.Error.WriteLine(Safe(WithoutTokens(text)));

    public static string WithoutTokens(string text) => ApiToken().Replace(text, "cp_***");

    /// <summary>Only for a person. A terminal that has been closed meanwhile does not end the command.</summary>
    public static void Progress(string text)
    {
        try
        {
            if (IsInteractive)
                Note(text);
        }
        catch (IOException)
        {
            // Nobody reads it any more.
        }
    }

    public static void ClearScreen() => Write("\e[H\e[2J"u8);

    /// <summary>Escapes control characters in a form that also means the same character in JSON and in quoted YAML.</summary>
    public static string Safe(string text) => !text.AsSpan().ContainsAnyExceptInRange(' ', '~') ? text
        : string.Concat(text.Select(c => IsUnsafe(c) ? string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}") : c.ToString()));

    // Also line separators, bidirectional overrides and what YAML does not allow.
    private static bool IsUnsafe(char c) =>
        (char.IsControl(c) && c != '\t') || (int)c is (>= 0x2028 and <= 0x202e) or (>= 0x2066 and <= 0x2069) or 0xfeff or >= 0xfffe;

    private static void Write(ReadOnlySpan<byte> text)
    {
        try
        {
            _out.Write(text);
        }
        catch (IOException e)
        {
            if (e.HResult == BrokenPipe)
                Environment.Exit((int)ExitCode.PipeClosed);
            throw new CliException(ExitCode.Failed, $"Cannot write the output: {e.Message}");
        }
    }

    // Console hides a closed pipe, so "events --follow | head" would never end.
    private static Stream OpenOutput()
    {
        if (!Console.IsOutputRedirected)
            return Console.OpenStandardOutput();
        var direct = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return direct.CanSeek ? Console.OpenStandardOutput() : direct;
    }

    [GeneratedRegex("cp_[0-9a-f]{32}_[A-Za-z0-9_-]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex ApiToken();
}
