using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>
/// The README's commands in a guest with Debian's own kernel, which loads ip_vs for any user but lets only root use it.
/// </summary>
[Trait("Work", "emulation")]
public sealed class StockKernelTests(ITestOutputHelper output)
{
    private static readonly string Scripts = Repository.PathOf("build/stock-kernel");

    [Fact]
    [Trait("Suite", "extended")]
    public void The_director_of_an_ordinary_user_balances_in_the_demo_and_elsewhere_says_why_it_cannot()
    {
        var screen = RunInGuest("newcomer", "director", Environment.GetEnvironmentVariable("CLUSTERPORTAL_AGENT") ?? "");

        Assert.Contains("ip_vs is loaded", screen, StringComparison.Ordinal);
        Assert.Contains("40 of 40 requests were answered by web1 web2", screen, StringComparison.Ordinal);
        Assert.Contains("read the IPVS table: Operation not permitted", screen, StringComparison.Ordinal);
        Assert.Contains("A VIP is down", screen, StringComparison.Ordinal);
        Assert.Contains("VIPs on the director: 0", screen, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData("newcomer", "memory")]
    [InlineData("root", "kernel")]
    public void The_whole_demo_starts_on_the_master_balances_and_fails_over(string user, string table)
    {
        Run($"{Scripts}/precompile", "demo-agent", "server");

        var screen = RunInGuest(user, "demo");

        Assert.Contains("lvs-master spreads 60 of 60 requests over lvs-backup lvs-master web1 web2", screen, StringComparison.Ordinal);
        Assert.Contains("Moves at the start: [to:lvs-master,cause:start]", screen, StringComparison.Ordinal);
        Assert.Contains($"Tables: \"kind\":\"{table}\"", screen, StringComparison.Ordinal);
        Assert.Contains("lvs-backup spreads 60 of 60 requests over lvs-backup web1 web2", screen, StringComparison.Ordinal);
    }

    private string RunInGuest(string user, string script, string argument = "") => Run(
        "env", "-C", Repository.Root, "./portal", "lab", "-Q", "-t", "3000", "-m", "6144",
        $"{Scripts}/as", user, Path.GetDirectoryName(Environment.ProcessPath)!, $"{Scripts}/{script}", argument);

    private string Run(params string[] command)
    {
        using var terminal = new Terminal(command) { Patience = TimeSpan.FromHours(1) };
        Assert.True(terminal.WaitForExit() == 0, terminal.Screen);
        output.WriteLine(terminal.Screen);
        return terminal.Screen;
    }
}
