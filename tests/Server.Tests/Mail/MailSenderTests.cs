using System.Globalization;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using Microsoft.Extensions.Configuration;

namespace ClusterPortal.Server.Tests.Mail;

public sealed class MailSenderTests
{
    private static readonly Alert Alert = new("web", Pictures.Now, ["10:00:00 lb2: lb1 is dead", "10:00:01 lb2: vip has started"]);

    [FoundFact(Exim.Path)]
    public async Task A_real_server_takes_alerts_from_who_signs_in_over_tls()
    {
        await using var exim = new Exim();
        await exim.StartedAsync();
        await SendAsync(exim, Exim.StartTls, "starttls", "geheim", "first@example.net");
        await SendAsync(exim, Exim.StartTls, "", "geheim", "second@example.net"); // who has a password never says it in the clear unasked
        await SendAsync(exim, Exim.Tls, "tls", "geheim", "third@example.net");
        var queue = exim.Queue();
        Assert.All((string[])["first@example.net", "second@example.net", "third@example.net", "Subject: web: 10:00:00 lb2: lb1 is dead", "vip has started"], text => Assert.Contains(text, queue, StringComparison.Ordinal));

        Assert.Contains("535", await RefusalAsync(exim, Exim.StartTls, "starttls", "falsch"), StringComparison.Ordinal);
        Assert.Contains("Mail:Security", await RefusalAsync(exim, Exim.StartTls, "ssl", "geheim"), StringComparison.Ordinal);
        Assert.NotEmpty(await RefusalAsync(exim, Exim.StartTls, "none", "geheim")); // PLAIN is not offered without encryption
        Assert.DoesNotContain("nobody@example.net", exim.Queue(), StringComparison.Ordinal);
    }

    /// <summary>Any other exception would end the alerts of the cluster for good.</summary>
    [Fact]
    public void A_wrong_mail_setting_is_a_reason_like_any_other()
    {
        var settings = new MailSettings(new ConfigurationBuilder().AddInMemoryCollection([new("Mail:Port", "smtp")]).Build());
        Assert.Contains("Mail:Port", Assert.Throws<AlertException>(settings.Read).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_that_quotes_the_login_loses_the_password()
    {
        var server = MailServer.None with { User = "portal", Password = "geheim" };
        Assert.Equal("535 *** *** ***", MailSender.WithoutPassword("535 geheim Z2VoZWlt AHBvcnRhbABnZWhlaW0=", server));
    }

    private static async Task<string> RefusalAsync(Exim exim, int port, string security, string password) =>
        (await Assert.ThrowsAsync<AlertException>(() => SendAsync(exim, port, security, password, "nobody@example.net"))).Message;

    private static Task SendAsync(Exim exim, int port, string security, string password, string to) =>
        MailSender.SendThroughAsync(Settings(exim, port, security, password).Read(), to, Alert, CancellationToken.None);

    private static MailSettings Settings(Exim exim, int port, string security, string password) =>
        new(new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?>(StringComparer.Ordinal)
        {
            ["Mail:Server"] = exim.Address.ToString(),
            ["Mail:Port"] = port.ToString(CultureInfo.InvariantCulture),
            ["Mail:From"] = "portal@example.net",
            ["Mail:Security"] = security,
            ["Mail:User"] = "portal",
            ["Mail:Password"] = password,
        }).Build());
}
