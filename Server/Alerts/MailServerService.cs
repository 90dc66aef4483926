using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Sets up and tests the mail server for the dashboard. The caller checks the user's role.</summary>
public sealed class MailServerService(MailSettings settings, MailServerStore store, AuditLog audit, TimeProvider time)
{
    public bool IsFromSettings => settings.NameServer;

    public async Task<bool> IsSetAsync(CancellationToken cancellationToken) =>
        IsFromSettings || (await store.ReadAsync(cancellationToken)).Server.IsSet;

    /// <summary>The server that alerts use, with its password.</summary>
    public async Task<Answer<(MailServer Server, long Version)>> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Answers.Ok(IsFromSettings ? (settings.Read(), 0L) : await store.ReadAsync(cancellationToken));
        }
        catch (AlertException e)
        {
            return Answers.Not<(MailServer, long)>(Codes.Invalid, $"Correct the portal's settings and restart it: {e.Reason}");
        }
    }

    public async Task<Answer<bool>> SaveAsync(string by, MailServer typed, long version, CancellationToken cancellationToken)
    {
        var stored = await store.ReadAsync(cancellationToken);
        var server = MailRules.WithKeptPassword(typed, stored.Server);
        var problems = MailRules.Check(server).ToList();
        return problems.Count > 0 ? Invalid<bool>(problems) : await ReplaceAsync(by, server, version, cancellationToken);
    }

    public Task<Answer<bool>> RemoveAsync(string by, long version, CancellationToken cancellationToken) =>
        ReplaceAsync(by, MailServer.None, version, cancellationToken);

    /// <summary>Sends one message and saves nothing. If the settings name a server, that one is tested instead.</summary>
    public async Task<Answer<RecipientTest>> TestAsync(string by, MailServer typed, string to, CancellationToken cancellationToken)
    {
        var current = await ReadAsync(cancellationToken);
        if (!current.Ok)
            return new(null, current.Error);

        var server = current.Value.Server;
        var problems = MailRules.CheckRecipient(to).ToList();
        if (!IsFromSettings)
        {
            server = MailRules.WithKeptPassword(typed, server);
            problems.AddRange(MailRules.Check(server));
        }

        if (problems.Count > 0)
            return Invalid<RecipientTest>(problems);
        var detail = $"{server} → {to}";
        await audit.WriteAsync(by, AuditAction.TestMailServer, cluster: null, $"{detail}", "ok", cancellationToken);
        return Answers.Ok(await SendTestAsync(by, server, to, cancellationToken));
    }

    private static Answer<T> Invalid<T>(List<ValidationProblem> problems) =>
        Answers.Not<T>(Codes.Invalid, $"Correct the marked fields.", problems);

    private async Task<RecipientTest> SendTestAsync(string by, MailServer server, string to, CancellationToken cancellationToken)
    {
        var message = new Alert("ClusterPortal", time.GetUtcNow(), [$"Test of the mail server, sent by {by}."]);
        try
        {
            await MailSender.SendThroughAsync(server, to, message, cancellationToken);
            return new(to, Delivered: true, Error: null);
        }
        catch (AlertException e)
        {
            return new(to, Delivered: false, e.Reason);
        }
    }

    private async Task<Answer<bool>> ReplaceAsync(string by, MailServer server, long version, CancellationToken cancellationToken)
    {
        if (IsFromSettings)
            return Answers.Not<bool>(Codes.Conflict, $"The portal's settings name the mail server. Change Mail:Server there.");
        if (!await store.TryReplaceAsync(version, server, by, cancellationToken))
            return Answers.Not<bool>(Codes.PreconditionFailed, $"Nothing was changed. Reload the page to see the current mail server.");
        return Answers.Ok(true);
    }
}
