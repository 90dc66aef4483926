using System.Globalization;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Pages;

/// <summary>The mail server. These calls name no cluster, so <see cref="GuardedPortal"/> requires the role for all clusters.</summary>
public sealed partial class Portal
{
    [FiltersClusters]
    public Task<Answer<bool>> HasMailServer(CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => Answers.Ok(await mail.IsSetAsync(cancellationToken)));

    public Task<Answer<MailForm>> ReadMailServer(CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async _ => (await mail.ReadAsync(cancellationToken)).As(read => FormOf(read.Server, read.Version)));

    public Task<Answer<bool>> SaveMailServer(MailForm form, string password, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => mail.SaveAsync(actor.Name, ServerOf(form, password), form.Version, cancellationToken));

    public Task<Answer<bool>> RemoveMailServer(long version, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => mail.RemoveAsync(actor.Name, version, cancellationToken));

    public Task<Answer<RecipientTest>> TestMailServer(
        MailForm form, string password, string recipient, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => mail.TestAsync(actor.Name, ServerOf(form, password), recipient.Trim(), cancellationToken));

    private static MailServer ServerOf(MailForm form, string password)
    {
        // Text that is not a number becomes an invalid port, which validation reports.
        var port = int.TryParse(form.Port, CultureInfo.InvariantCulture, out var number) ? number : -1;
        return new(form.Host.Trim(), port, form.Security, form.From.Trim(), form.User.Trim(), password);
    }

    private MailForm FormOf(MailServer server, long version) => new()
    {
        Host = server.Host,
        Port = server.Port.ToString(CultureInfo.InvariantCulture),
        Security = server.Security,
        From = server.From,
        User = server.User,
        HasPassword = server.Password.Length > 0,
        IsFromSettings = mail.IsFromSettings,
        Version = version,
    };
}
