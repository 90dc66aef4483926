using System.Diagnostics;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

public sealed class ConditionProbeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);

    [Theory]
    [InlineData("0", 0)]
    [InlineData("", 0)]
    [InlineData("text", 0)]
    [InlineData("\uFEFF 7\r\n", 7)]
    [InlineData("-20 because of maintenance\n", -20)]
    [InlineData("99999999999999999999999", int.MaxValue)]
    public void A_file_counts_as_the_number_it_starts_with(string text, long value)
    {
        File.WriteAllText(_folder["state"], text);
        var reading = Read(new FileCondition { Name = "f", Path = _folder["state"] });
        Assert.Equal((value == 0, value), (reading.Passes, reading.Value));
    }

    [Theory]
    [InlineData("/no/such/check", true)]
    [InlineData("/etc/passwd", true)]
    [InlineData("false", false)]
    public void A_program_that_cannot_start_says_nothing_about_its_subject(string program, bool isUnasked)
    {
        var check = new HealthCheck { Type = CheckType.Command, Command = [program], TimeoutMs = 60_000 };
        NodeCondition[] conditions =
            [new ScriptCondition { Name = "s", Command = [program] }, new CheckCondition { Name = "c", Check = check }];

        Assert.All(conditions.Select(Read), reading => Assert.Equal((false, isUnasked), (reading.Passes, reading.IsUnasked)));
    }

    [Fact]
    public void A_file_that_never_answers_fails_by_its_timeout()
    {
        Process.Start("mkfifo", [_folder["fifo"]]).WaitForExit();
        Assert.Equal("no result within 100 ms",
            Read(new FileCondition { Name = "f", Path = _folder["fifo"], TimeoutMs = 100 }).Detail.ToString());
        File.OpenHandle(_folder["fifo"], FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
    }

    [Fact]
    public void A_process_is_found_by_name_or_command_line()
    {
        var (name, program) = ($"s ({Environment.ProcessId})", _folder[$"s ({Environment.ProcessId})"]);
        File.CreateSymbolicLink(program, "/bin/sleep");
        var byName = new ProcessCondition { Name = "p", Process = name };
        var byLine = byName with { Process = program };
        using var process = Process.Start(program, ["600", "1"]);
        try
        {
            // The kernel sets the name of a new program before its command line.
            Wait.Until(() => Read(byName).Passes && Read(byLine with { FullCommand = true }).Passes);
            ProcessCondition[] passing =
            [
                byLine with { FullCommand = true }, byLine with { Arguments = ["600", "1"] },
                byLine with { Arguments = ["600"], Match = ArgumentMatch.Partial },
                    byLine with { Arguments = ["60"], Match = ArgumentMatch.Initial },
            ];
            ProcessCondition[] failing =
            [
                byName with { Minimum = 2 }, byName with { Minimum = 0, Maximum = 0 }, byName with { Process = name[..^1] },
                byLine with { Arguments = ["600"] }, byLine with { Match = ArgumentMatch.Exact },
                byLine with { Arguments = ["60"], Match = ArgumentMatch.Partial },
            ];
            Assert.All(passing, condition => Assert.True(Read(condition).Passes));
            Assert.All(failing, condition => Assert.False(Read(condition).Passes));
        }
        finally
        {
            process.Kill();
        }

        Wait.Until(() => !Read(byName).Passes);
    }

    [RootFact]
    public void A_script_runs_as_its_user()
    {
        var script = new ScriptCondition { Name = "s", Command = ["sh", "-c", "test $(id -un):$(id -gn) = daemon:daemon"] };
        Assert.False(Read(script).Passes);
        Assert.True(Read(script with { User = "daemon" }).Passes);
        Assert.False(Read(script with { User = "daemon:bin" }).Passes);
        Assert.Equal("there is no user no-such-user on this node", Read(script with { User = "no-such-user" }).Detail.ToString());
    }

    [Fact]
    public void The_verdict_changes_after_rise_or_fall_results_in_a_row()
    {
        var condition = new InterfaceCondition { Name = "i", Interface = "eth0", Fall = 3, Rise = 2 };
        var counter = new Host.Health.Checks.CheckCounter();
        Assert.False(ConditionMonitor.Count(counter, condition, passes: false).IsUp);
        var verdicts = string.Concat("+--+---+-++".Select(result =>
        {
            counter = ConditionMonitor.Count(counter, condition, result == '+');
            return counter.IsUp == true ? '+' : '-';
        }));
        Assert.Equal("++++++----+", verdicts);
    }

    [Theory]
    [InlineData(0, false, true, false, 0)]
    [InlineData(0, false, false, true, 0)]
    [InlineData(0, true, true, true, 0)]
    [InlineData(0, true, false, false, 0)]
    [InlineData(2, false, true, false, 2)]
    [InlineData(2, false, false, false, 0)]
    [InlineData(-20, false, true, false, 0)]
    [InlineData(-20, false, false, false, -20)]
    [InlineData(2, true, true, false, -2)]
    [InlineData(-20, true, false, false, 20)]
    public void Weights_follow_keepalived(int weight, bool reverse, bool passes, bool rulesOut, int added)
    {
        var report = ConditionEffect.Of("g", new SystemdCondition { Name = "u", Unit = "u", Weight = weight, Reverse = reverse },
            new Reading(passes, $""));
        Assert.Equal((rulesOut, added), (report.RulesOut, report.Weight));
    }

    [Theory]
    [InlineData(1, 5, false, 5)]
    [InlineData(-10, 3, false, -30)]
    [InlineData(-254, 1, true, -254)]
    [InlineData(0, 5, true, 0)]
    public void A_file_multiplies_its_weight(int weight, long value, bool rulesOut, int added)
    {
        var report =
            ConditionEffect.Of("g", new FileCondition { Name = "f", Path = "/f", Weight = weight }, new Reading(value == 0, $"", value));
        Assert.Equal((rulesOut, added), (report.RulesOut, report.Weight));
    }

    [Fact]
    public void What_the_group_may_provide_itself_is_not_asked_of_the_host()
    {
        var tunnel = new IpResource { Name = "vip", Address = "192.0.2.7", PrefixLength = 24, Interface = "wg0" };
        Group[] groups =
        [
            new() { Name = "plain", Resources = [tunnel] },
            new() { Name = "behind-service", Resources = [new SystemdResource { Name = "wg", Unit = "wg-quick@wg0" }, tunnel] },
            new()
            {
                Name = "behind-group",
                Resources = [tunnel],
                Constraints = [new GroupConstraint(ConstraintKind.With, "behind-service")],
            },
            new() { Name = "director", Resources = [new DirectorResource { Name = "lvs" }] },
        ];
        var reports = new HostNeeds(vips => ServiceAddresses.ResolveAll(vips, _kernel), () => Sentence.Verbatim("no ip_vs"))
            .Look(groups, default);
        Assert.Equal([("plain", "there is no interface wg0"), ("director", "no ip_vs")],
            reports.Select(report => (report.Group, report.Detail)));
        Assert.All(reports, report => Assert.Equal((ConditionState.Failing, true), (report.State, report.RulesOut)));
    }

    [Theory]
    [InlineData("192.0.2.7", 24, "192.0.2.8")]
    [InlineData("2001:db8::7", 64, "2001:db8::8")]
    public void An_address_in_the_network_of_an_earlier_one_needs_the_interface_that_it_names(string first, int prefix, string second)
    {
        _kernel.SetLink(new(9, "lan0", System.Net.NetworkInformation.PhysicalAddress.None, Up: true, Carrier: true, Loopback: false));
        var earlier = new IpResource { Name = "first", Address = first, PrefixLength = prefix, Interface = "lan0" };
        Group[] groups =
        [
            new() { Name = "unnamed", Resources = [earlier, new IpResource { Name = "second", Address = second }] },
            new() { Name = "typo", Resources = [earlier, new IpResource { Name = "second", Address = second, Interface = "lna0" }] },
        ];
        var report = Assert.Single(new HostNeeds(vips => ServiceAddresses.ResolveAll(vips, _kernel), () => null).Look(groups, default));
        Assert.Equal(("typo", "second", "there is no interface lna0"), (report.Group, report.Name, report.Detail));
    }

    public void Dispose()
    {
        _kernel.Dispose();
        _folder.Dispose();
    }

    private Reading Read(NodeCondition condition) =>
        new ConditionProbe(condition with { TimeoutMs = condition.TimeoutMs ?? 60_000 }, _kernel).Read(CancellationToken.None);
}
