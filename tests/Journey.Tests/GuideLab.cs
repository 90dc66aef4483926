using Xunit.Abstractions;

namespace ClusterPortal.Journey.Tests;

/// <summary>The hosts on which <c>build/guide</c> follows a page of the manual, with the packages in out/packages.</summary>
internal sealed class GuideLab(string page, ITestOutputHelper output) : IDisposable
{
    private static readonly string Runner = Repository.PathOf("build/guide");

    private readonly string _name = $"{Path.GetFileNameWithoutExtension(page)}-{Environment.ProcessId}";

    public void Follow(params string[] options)
    {
        using var run = new Terminal([Runner, "run", Repository.PathOf(page), "--lab", _name, .. options]);
        Assert.True(run.WaitForExit() == 0, run.Screen);
        output.WriteLine(run.Screen);
    }

    public Terminal Open(string verb, string host, string argument) => new(Runner, verb, _name, host, argument);

    public void Dispose() => Tool.Run(Runner, "down", _name);
}
