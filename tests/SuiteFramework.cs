using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace ClusterPortal;

/// <summary>
/// Lets a plain <c>dotnet test</c> pass on any machine. It skips, with the reason, the suites that <c>./portal</c> must prepare,
/// and a project whose program is missing. xunit by itself would still start the fixtures of skipped tests.
/// </summary>
internal sealed class SuiteFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    private static readonly bool IsPrepared = Environment.GetEnvironmentVariable("PORTAL_FULL_SUITE") == "1";

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private static string? SkipReason(IXunitTestCase test) =>
        test.SkipReason is { Length: > 0 } own ? own
        : !IsPrepared && Traits(test, "Suite").Find(suite => suite != "both") is { } suite
            ? $"is in the {suite} suite: run ./portal test NAME as root, or set PORTAL_FULL_SUITE=1 to try it here"
        : Traits(test, "Needs").Contains("PostgreSQL") && !HasPostgres() ? "needs PostgreSQL, which ./portal test installs"
        : Traits(test, "Needs").Contains("/run") && !Environment.IsPrivilegedProcess
            ? "writes to /run, so it needs root or the user namespace of ./portal test"
        : null;

    private static List<string> Traits(IXunitTestCase test, string name) => test.Traits.GetValueOrDefault(name) ?? [];

    private static bool HasPostgres() =>
        Environment.GetEnvironmentVariable("PG_BIN") is not null
        || (Directory.Exists("/usr/lib/postgresql")
            && Directory.EnumerateDirectories("/usr/lib/postgresql").Any(version => File.Exists($"{version}/bin/initdb")));

    private sealed class Executor(AssemblyName name, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(name, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            var byRunnable = testCases.ToLookup(test => SkipReason(test) is null);
            // The runner accepts results only between the assembly's start and end.
            var sink = new DelegatingMessageSink(executionMessageSink, message =>
            {
                foreach (var skip in message is ITestAssemblyFinished ? byRunnable[false].SelectMany(MessagesOfSkip) : [])
                    executionMessageSink.OnMessage(skip);
            });
            base.RunTestCases(byRunnable[true], sink, executionOptions);
        }

        private static IEnumerable<IMessageSinkMessage> MessagesOfSkip(IXunitTestCase testCase)
        {
            var test = new XunitTest(testCase, testCase.DisplayName);
            return
            [
                new TestCaseStarting(testCase), new TestStarting(test), new TestSkipped(test, SkipReason(testCase)),
                new TestFinished(test, executionTime: 0, output: ""),
                new TestCaseFinished(testCase, executionTime: 0, testsRun: 1, testsFailed: 0, testsSkipped: 1),
            ];
        }
    }
}
