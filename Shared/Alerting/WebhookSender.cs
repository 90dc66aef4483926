using System.Net;
using System.Text;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Posts an alert to a webhook and reads the answer.</summary>
public sealed class WebhookSender(TimeProvider time) : IDisposable
{
    private const int LongestAnswer = 16 * 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly RobotPace _pace = new();
    private readonly HttpClient _client =
        new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) });

    public void Dispose() => _client.Dispose();

    /// <exception cref="AlertException">Nobody took it.</exception>
    public Task SendAsync(string url, Alert alert, CancellationToken cancellationToken) =>
        SendAsync(url, alert, confirm: null, cancellationToken);

    /// <param name="confirm">Runs between connecting and sending. If it throws, nothing is sent.</param>
    /// <exception cref="AlertException">Nobody took it.</exception>
    public async Task SendAsync(string url, Alert alert, Func<CancellationToken, Task>? confirm, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Timeout);
        try
        {
            var (webhook, now) = (new Webhook(url), time.GetUtcNow());
            if (webhook.Mistake is { } mistake)
                throw new AlertException(mistake) { Refused = true };
            if (webhook.Robot is { } robot && !_pace.TryTake(robot, now))
                throw new AlertException($"held back: a chat robot gets at most {RobotPace.MostInAMinute} messages a minute");
            using var request = new HttpRequestMessage(HttpMethod.Post, webhook.Url(now));
            request.Content = new ConfirmedJson(webhook.Body(alert, now).ToJsonString(), confirm is null ? null : ConfirmAsync);

            // Only a new connection shows that the recipient can be reached now.
            request.Headers.ConnectionClose = confirm is not null;
            using var answer = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience.Token);
            await using var body = await answer.Content.ReadAsStreamAsync(patience.Token);
            var (start, status) = (new byte[LongestAnswer], (int)answer.StatusCode);
            var length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, patience.Token);
            var said = Encoding.UTF8.GetString(start, 0, length);
            if (webhook.Refusal(status, said) is { } refusal)
                throw new AlertException(refusal) { Refused = status is < 500 and not (408 or 429) && !webhook.IsRateLimit(said) };
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertException($"no answer within {Timeout.TotalSeconds:0} s", e);
        }
        catch (Exception e) when (e is not AlertException && !cancellationToken.IsCancellationRequested)
        {
            // An invalid answer is quoted in the message, and may be an echo of the request with its token.
            throw new AlertException(e is HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse }
                ? "the answer is not HTTP"
                : e.GetBaseException().Message, e);
        }

        // The recipient must not have less time for its answer.
        async Task ConfirmAsync(CancellationToken token)
        {
            patience.CancelAfter(Timeout);
            await confirm(token);
            patience.CancelAfter(Timeout);
        }
    }

    /// <summary>HttpClient asks for the body once it is connected, and sends the headers only together with it.</summary>
    private sealed class ConfirmedJson(string json, Func<CancellationToken, Task>? confirm)
        : StringContent(json, Encoding.UTF8, "application/json")
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            if (confirm is not null)
                await confirm(cancellationToken);
            await base.SerializeToStreamAsync(stream, context, cancellationToken);
        }
    }
}
