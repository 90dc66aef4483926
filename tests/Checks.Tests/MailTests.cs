using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class MailTests(Exim exim, Dovecot dovecot) : IClassFixture<Exim>, IClassFixture<Dovecot>
{
    [ServerTheory("exim4")]
    [InlineData("smtp")]
    [InlineData("submission")]
    public async Task Smtp_greets_and_signs_in_over_tls(string service)
    {
        var check = new HealthCheck { Service = service };
        var probe = check with { Login = "probe", Password = "geheim", VirtualHost = Authority.Name, VerifyCertificate = true };
        await exim.PassesAsync(check, "greeting received");
        await exim.PassesAsync(check with { Receive = "^220 mail[.]test" }, "greeting received");
        await exim.PassesAsync(probe, "signed in");
        await exim.FailsAsync(check with { Receive = "Postfix" }, "does not match");
        await exim.FailsAsync(probe with { Password = "falsch" }, "535");
        await exim.FailsAsync(probe with { VirtualHost = "another.net" }, "for another name");
    }

    [ServerTheory("dovecot")]
    [InlineData("imap", 0)]
    [InlineData("imaps", Dovecot.Imaps)]
    [InlineData("pop", Dovecot.Pop)]
    [InlineData("pops", Dovecot.Pops)]
    public async Task Mailboxes_greet_and_sign_in(string service, int port)
    {
        var check = new HealthCheck { Service = service, Receive = "Dovecot" };
        int? other = port == 0 ? null : port;
        await dovecot.PassesAsync(check, "greeting received", other);
        await dovecot.PassesAsync(check with { Login = "probe", Password = "geheim" }, "signed in", other);
        await dovecot.FailsAsync(check with { Login = "probe", Password = "fal\"sch" }, "Authentication failed", other);
        await dovecot.FailsAsync(check with { Receive = "Cyrus" }, "does not match", other);
    }
}
