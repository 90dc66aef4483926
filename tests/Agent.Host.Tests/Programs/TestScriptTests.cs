using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Tests.Programs;

/// <summary>The verdict of <c>./portal test</c>, on real runs of tests/RunnerSamples.</summary>
[Trait("Suite", "extended")]
public sealed class TestScriptTests : IDisposable
{
    private const string Run = "run_project $SAMPLES RunnerSamples; again $SAMPLES; ";
    private const string Sum = "sum_results $SAMPLES";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void Only_a_test_that_allows_it_gets_a_second_run()
    {
        var end = Shell("touch $SAMPLES/{Retryable,Retryable_in_name_only,Safety}; " + Run + Sum);
        Ends(end, 1, "3 passed, 2 failed");
        Assert.Equal(["ClusterPortal.RunnerSamples.Samples.Retryable"], File.ReadAllLines(_folder["flaky"]));
    }

    [Fact]
    public void A_test_that_fails_twice_has_failed() =>
        Ends(Shell("touch $SAMPLES/{always,Fragile}; " + Run + Sum), 1, "3 passed, 2 failed");

    [Fact]
    public void A_failure_is_printed_while_its_run_goes_on()
    {
        // The run ends only after its failure has been printed.
        const string run = "run() { dotnet test tests/RunnerSamples/bin/Release/net11.0/*.RunnerSamples.Tests.dll || true; "
            + "wait_for 60 grep -q Assert.False $SAMPLES/screen; }; ";

        var end = Shell("touch $SAMPLES/Safety; " + run + "logged Samples $SAMPLES/log run >$SAMPLES/screen");

        Assert.Equal(0, end.ExitCode);
        var screen = File.ReadAllText(_folder["screen"]);
        Assert.StartsWith("FAILED in Samples: ClusterPortal.RunnerSamples.Samples.Safety", screen, StringComparison.Ordinal);
    }

    [Fact]
    public void A_crash_is_not_retried_even_beside_a_retryable_failure()
    {
        var end = Shell("touch $SAMPLES/{Retryable,crash}; " + Run + Sum);
        Assert.Equal(1, end.ExitCode);
        Assert.Contains("CRASHED: RunnerSamples", end.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["again"]));
    }

    [Fact]
    public void A_skip_fails_the_run_unless_it_is_listed_or_allowed()
    {
        const string figures = "4 passed, 0 failed, 1 skipped";
        var end = Shell("touch $SAMPLES/skip; " + Run + Sum);
        Ends(end, 1, figures);
        Assert.Contains("  ClusterPortal.RunnerSamples.Samples.Fragile\n", end.Output, StringComparison.Ordinal);
        Assert.Contains("need root", Shell("is_root() { false; }; " + Sum).Output, StringComparison.Ordinal);
        Ends(Shell("PORTAL_ALLOW_SKIPS=1; " + Sum), 0, figures);
        File.WriteAllText(_folder["list"], "ClusterPortal.RunnerSamples.Samples.Fragile  a reason\n");
        Ends(Shell("expected_skips=$SAMPLES/list; " + Sum), 0, figures);
        Ends(Shell("rm $SAMPLES/skip; lab_tests() { mkdir $1; run_project $1 RunnerSamples; }; run_lab $SAMPLES; " + Sum), 1,
            "9 passed, 0 failed, 1 skipped");
    }

    [Theory]
    [InlineData("false")]
    [InlineData("true")]
    public void A_lab_without_results_runs_once_and_fails(string ending)
    {
        Ends(Shell($"lab_tests() {{ echo boot >>$SAMPLES/boots; {ending}; }}; run_lab $SAMPLES; again $SAMPLES; " + Sum), 1,
            "0 passed, 1 failed");
        Assert.Single(File.ReadAllLines(_folder["boots"]));
    }

    [Fact]
    public void A_mistyped_name_after_a_project_is_refused_before_the_build()
    {
        const string select = "root=$PWD; source build/selection.sh; is_chosen() { false; }; select_tests Server ";
        var mistyped = Guid.NewGuid().ToString("N");

        var end = Shell(select + "StoredDataTests." + mistyped);

        Assert.Equal(1, end.ExitCode);
        Assert.Contains($"No test has \"{mistyped}\"", end.Errors, StringComparison.Ordinal);
        Assert.Equal(0, Shell(select + "StoredDataTests+FifthRelease").ExitCode);
    }

    public void Dispose() => _folder.Dispose();

    private static void Ends(ProgramEnd end, int code, string figures) =>
        Assert.True(end.ExitCode == code && end.Output.TrimEnd().Split('\n')[^1] == figures, end.Output + end.Errors);

    private ProgramEnd Shell(string commands, [CallerFilePath] string here = "")
    {
        const string prepare = "set -euo pipefail; cd \"$0\"; for part in common results runner again; do source build/$part.sh; done; ";
        var environment = new Dictionary<string, string> { ["SAMPLES"] = _folder.Path, ["PORTAL_ALLOW_SKIPS"] = "" };
        var call =
            new ProgramCall("bash", "-c", prepare + commands, Path.GetDirectoryName(here) + "/../../..") { Environment = environment };
        return ProgramRun.Run(call, TimeSpan.FromMinutes(5));
    }
}
