using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Checks.Protocols;
using ClusterPortal.Agent.Linux.Connect;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Checks;

/// <summary>
/// An HTTP check of one request, on the thread of <see cref="ConnectRounds"/>. On the thread pool, the wake-ups cost more than the check.
/// </summary>
internal sealed partial class HttpWatch(CheckTarget target, CheckSurroundings around, ConnectRounds rounds)
    : ConnectWatch(target, around, rounds), IExchange
{
    private const int LongestPattern = 500;

    private readonly byte[] _request =
        Encoding.UTF8.GetBytes(HttpCheck.Request(target.Check, HttpPage.First(target, tls: false, proxy: false), withLogin: true));

    private Task _starting = Task.CompletedTask;
    private HttpResponse? _response;
    private CheckOutcome _outcome;

    public ReadOnlySpan<byte> Request => _request;

    /// <summary>A maintenance folder that hangs, or a pattern that backtracks, would delay the other checks on that thread.</summary>
    public static bool Supports(CheckTarget target) => target.Check is
    {
        Type: CheckType.Negotiate, Service: "http", MaintenanceFolder: null, Redirects: not > 0, ConnectsPerNegotiate: 0,
    } && (target.Check.Receive is not { } pattern || (pattern.Length <= LongestPattern && !MayBacktrack().IsMatch(pattern)));

    /// <summary>Compiling a pattern takes milliseconds, so the thread pool does it first. An invalid one fails each attempt.</summary>
    public override void Start(double phase) =>
        _starting = Task.Run(() => Target.Receive).ContinueWith(_ => base.Start(phase), TaskScheduler.Default);

    public bool Receive(ReadOnlySpan<byte> bytes)
    {
        var attempt = new Attempt(Target, Around.Time, CancellationToken.None);
        try
        {
            if (!(_response ??= new HttpResponse(Target)).Add(bytes))
                return false;
            _outcome = Result(ok: true, HttpCheck.Judge(attempt, _response));
        }
        catch (Exception e) when (e is CheckFailedException or ArgumentException)
        {
            _outcome = Result(ok: false, CheckRunner.Detail(e));
        }

        return true;

        CheckOutcome Result(bool ok, Sentence detail) => new(ok, detail, TimeSpan.Zero, attempt.Heard);
    }

    protected override CheckOutcome Outcome(int errno, TimeSpan took)
    {
        _response?.Dispose();
        _response = null;
        return errno == 0 ? _outcome with { Took = took } : base.Outcome(errno, took);
    }

    protected override async ValueTask StopAsync()
    {
        await _starting;
        await base.StopAsync();
    }

    /// <summary>Everything for which <see cref="CheckPattern"/> might need backtracking: lookarounds, references and counts.</summary>
    [GeneratedRegex(@"\(\?[^:imsx]|\\[0-9kG<']|\{", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex MayBacktrack();
}
