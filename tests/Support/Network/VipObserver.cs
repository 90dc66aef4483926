using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Asks a hundred times a second, from a host apart, who answers for an address. Two answers to one question may be a handover between them; who still
/// answers the next question, which is asked after both answers came, does so beside the other.
/// </summary>
public sealed class VipObserver : IDisposable
{
    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(10);

    private readonly NamespaceThread _thread;
    private readonly Task _asking;
    private readonly ConcurrentQueue<string> _doubles = new();
    private readonly Lock _lock = new();
    private PhysicalAddress? _owner;
    private long _answeredAt = Stopwatch.GetTimestamp();
    private TimeSpan _gap;
    private volatile bool _ending;

    public VipObserver(string host, IPAddress wanted, IReadOnlyList<PhysicalAddress> hosts)
    {
        _thread = new NamespaceThread(host);
        _asking = Task.Factory.StartNew(() => _thread.Run(() => AskForEver(wanted, hosts)), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <value>Who answered the latest question; null: nobody, or two at once.</value>
    public PhysicalAddress? Owner
    {
        get
        {
            lock (_lock)
                return _owner;
        }
    }

    /// <value>Each moment at which two answered beside each other.</value>
    public IReadOnlyCollection<string> Doubles => _doubles;

    /// <summary>The longest time without an answer since the last call, the one under way included.</summary>
    public TimeSpan TakeGap()
    {
        lock (_lock)
        {
            var gap = _gap;
            _gap = TimeSpan.Zero;
            return gap > Stopwatch.GetElapsedTime(_answeredAt) ? gap : Stopwatch.GetElapsedTime(_answeredAt);
        }
    }

    public void Dispose()
    {
        _ending = true;
        _asking.GetAwaiter().GetResult();
        _thread.Dispose();
    }

    private void AskForEver(IPAddress wanted, IReadOnlyList<PhysicalAddress> hosts)
    {
        using var question = new VipQuestion(wanted, hosts);
        while (!_ending)
        {
            var answers = question.Ask(Window);
            if (answers.Count > 1 && question.Ask(Window) is { Count: > 1 } again)
                _doubles.Enqueue($"{DateTime.UtcNow:HH:mm:ss.fff} {string.Join(" and ", again)}");
            Note(answers);
        }
    }

    private void Note(HashSet<PhysicalAddress> answers)
    {
        lock (_lock)
        {
            _owner = answers.Count == 1 ? answers.First() : null;
            if (answers.Count == 0)
                return;
            var gap = Stopwatch.GetElapsedTime(_answeredAt);
            _gap = gap > _gap ? gap : _gap;
            _answeredAt = Stopwatch.GetTimestamp();
        }
    }
}
