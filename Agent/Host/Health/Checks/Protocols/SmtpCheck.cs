using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>smtp and submission (RFC 5321, 6409): greeting, EHLO; with a login also STARTTLS (RFC 3207), where it is offered, and AUTH PLAIN (RFC 4954).</summary>
internal static class SmtpCheck
{
    public static async Task<Sentence> RunAsync(Attempt attempt)
    {
        await using var server = await Conversation.OpenAsync(attempt);
        var greeting = await server.ReplyAsync(220);
        attempt.Match(greeting.Text);
        var hello = "EHLO " + Environment.MachineName;
        var offered = await server.AskAsync(hello, 250);
        if ((attempt.Check.Login is not null || attempt.Check.VerifyCertificate) && offered.Text.Contains("STARTTLS", StringComparison.OrdinalIgnoreCase))
        {
            await server.AskAsync("STARTTLS", 220);
            await server.StartTlsAsync();
            await server.AskAsync(hello, 250);
        }
        if (attempt.Check.Login is { } login)
            await server.AskAsync("AUTH PLAIN " + Convert.ToBase64String(Encoding.UTF8.GetBytes($"\0{login}\0{attempt.Check.Password}")), 235);
        await server.AskAsync("QUIT", 221);
        return attempt.Check.Login is null ? (Sentence)$"greeting received" : $"signed in";
    }
}
