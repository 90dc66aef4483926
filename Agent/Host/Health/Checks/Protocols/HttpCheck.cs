using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>
/// http, https and http_proxy (RFC 9112): an accepted status, and a body that the expression matches. By hand and not by HttpClient: one
/// connection to one address, nothing pooled, a body that is cut where a check stops reading.
/// </summary>
internal static class HttpCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt, bool tls, bool proxy)
    {
        var page = HttpPage.First(attempt.Target, tls, proxy);
        for (var followed = 0; ; followed++)
        {
            await using var server = await Conversation.OpenAsync(attempt, page.Tls, page.Port);
            await server.SendAsync(Request(attempt.Check, page, withLogin: page.Tls || !tls));
            using var response = new HttpResponse(attempt.Target);
            await ReadAsync(attempt, server, response);
            if (attempt.Target.Statuses.Contains(response.Status) || attempt.Check.Redirects is not > 0
                || response is not { Status: 301 or 302 or 303 or 307 or 308, Location: { } location })
                return Judge(attempt, response);
            if (followed == attempt.Check.Redirects)
                throw new CheckFailedException($"more than {followed} redirects");
            page = page.Follow(location, attempt.Target);
        }
    }

    /// <exception cref="CheckFailedException">The status or the body is not the expected one.</exception>
    public static Sentence Judge(Attempt attempt, HttpResponse response)
    {
        attempt.HttpStatus = response.Status;
        if (!attempt.Target.Statuses.Contains(response.Status))
            throw new CheckFailedException($"http {response.Status}");
        if (attempt.Target.Receive is not null)
            Match(attempt, response.Body);
        return Sentence.Verbatim($"http {response.Status}");
    }

    /// <summary>
    /// Whether a response that has ended badly can be judged all the same. A script that never reads the request ends with a reset, and
    /// a hand-written Content-Length is often too large.
    /// </summary>
    public static bool HasEnough(Attempt attempt, HttpResponse response, bool wasReset)
    {
        try
        {
            return (wasReset && response.EndHeaders()) || (response.MayMatchSoFar && attempt.Matches(response.Body));
        }
        catch (Exception e) when (e is CheckFailedException or ArgumentException)
        {
            return false; // the caller reports how the response ended
        }
    }

    private static async Task ReadAsync(Attempt attempt, Conversation server, HttpResponse response)
    {
        try
        {
            while (!response.Add((await server.ReadSomeAsync()).Span))
            {
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or CheckFailedException)
        {
            if (!HasEnough(attempt, response, wasReset: e is IOException))
                throw;
        }
    }

    private static void Match(Attempt attempt, ReadOnlySpan<byte> body)
    {
        if (attempt.Check.NegateReceive is not true)
            attempt.Match(body);
        else if (attempt.Matches(body))
            throw new CheckFailedException($"the answer matches the negated pattern");
    }

    /// <param name="withLogin">False after a redirect from https to http: the password would travel in the clear.</param>
    public static string Request(HealthCheck check, HttpPage page, bool withLogin)
    {
        var method = check.Method ?? "GET";
        var request = new StringBuilder($"{method} {page.Path} HTTP/1.1\r\nHost: {page.Host}\r\n")
            .Append("User-Agent: clusterportal-agent\r\nAccept: */*\r\nConnection: close\r\n");
        if (withLogin && check.Login is { } login)
            request.Append("Authorization: Basic ").Append(Convert.ToBase64String(Encoding.UTF8.GetBytes($"{login}:{check.Password}"))).Append("\r\n");
        return request.Append("\r\n").ToString();
    }
}
