using System.Text;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Linux.Connect;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>
/// An HTTP check of one request, on the thread of <see cref="ConnectRounds"/>. On the thread pool, the wake-ups cost more than the check.
/// </summary>
internal sealed partial class HttpWatch(CheckTarget target, CheckSurroundings around, ConnectRounds rounds)
    : ConnectWatch(target, around, rounds), IExchange
{
    private const int LongestPattern = 500;
    private const int TimedOut = 110; // ETIMEDOUT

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
        var response = _response ??= new HttpResponse(Target);
        try
        {
            if (!response.Add(bytes))
                return false;
            _outcome = Judge(response);
        }
        catch (Exception e) when (e is CheckFailedException or ArgumentException)
        {
            _outcome = Salvage(wasReset: false) ?? new(false, CheckRunner.Detail(e), TimeSpan.Zero, "");
        }

        return true;
    }

    protected override CheckOutcome Outcome(int errno, TimeSpan took)
    {
        var outcome = errno == 0 ? _outcome : Salvage(wasReset: errno != TimedOut) ?? base.Outcome(errno, took);
        _response?.Dispose();
        _response = null;
        return outcome with { Took = took };
    }

    protected override async ValueTask StopAsync()
    {
        await _starting;
        await base.StopAsync();
    }

    private CheckOutcome? Salvage(bool wasReset) =>
        _response is { } response && HttpCheck.HasEnough(NewAttempt(), response, wasReset) ? Judge(response) : null;

    private CheckOutcome Judge(HttpResponse response)
    {
        var attempt = NewAttempt();
        try
        {
            return new(true, HttpCheck.Judge(attempt, response), TimeSpan.Zero, attempt.Heard);
        }
        catch (Exception e) when (e is CheckFailedException or ArgumentException)
        {
            return new(false, CheckRunner.Detail(e), TimeSpan.Zero, attempt.Heard);
        }
    }

    private Attempt NewAttempt() => new(Target, Around.Time, CancellationToken.None);

    /// <summary>Everything for which <see cref="CheckPattern"/> might need backtracking: lookarounds, references and counts.</summary>
    [GeneratedRegex(@"\(\?[^:imsx]|\\[0-9kG<']|\{", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex MayBacktrack();
}
