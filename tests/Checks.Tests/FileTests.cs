using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class FileTests(Vsftpd vsftpd, Leafnode leafnode, Inn inn) : IClassFixture<Vsftpd>, IClassFixture<Leafnode>, IClassFixture<Inn>
{
    [ServerFact("vsftpd")]
    public async Task Ftp_signs_in_and_fetches_a_file()
    {
        var check = new HealthCheck { Service = "ftp" };
        await vsftpd.PassesAsync(check, "signed in");
        await vsftpd.PassesAsync(check with { Request = "pub/probe.txt", Receive = "test Page" }, "file fetched");
        await vsftpd.FailsAsync(check with { Request = "pub/probe.txt", Receive = "another" }, "does not match");
        await vsftpd.FailsAsync(check with { Request = "pub/missing" }, "550");
        await vsftpd.FailsAsync(check with { Login = "probe", Password = "falsch" }, "530");
    }

    [ServerFact("leafnode")]
    public async Task Nntp_greets_and_finds_the_group()
    {
        var check = new HealthCheck { Service = "nntp" };
        await leafnode.PassesAsync(check with { Receive = "Leafnode" }, "greeting received");
        await leafnode.PassesAsync(check with { Request = "local.test" }, "group found");
        await leafnode.FailsAsync(check with { Request = "local.missing" }, "411");
    }
    [ServerFact(Inn.Installed)]
    public async Task Nntp_signs_in()
    {
        var check = new HealthCheck { Service = "nntp" };
        await inn.FailsAsync(check with { Request = "local.test" }, "480");
        await inn.FailsAsync(check with { Login = "probe", Password = "falsch" }, "481");
        await inn.PassesAsync(check with { Login = "probe", Password = "geheim" }, "greeting received");
    }
}
