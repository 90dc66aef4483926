using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>A program that does nothing but run on one host, or refuse to: two files for each host say which.</summary>
public sealed class LabJob(TestNetwork lab, string folder)
{
    private const string Program = """
        #!/bin/sh
        here=$0.$(ip netns identify $$)
        case $1 in
          start) test ! -e "$here.broken" && touch "$here.runs" ;;
          stop) test ! -e "$here.stuck" && rm -f "$here.runs" ;;
          monitor) test -e "$here.runs" || exit 7 ;;
        esac
        """;

    private readonly string _program = Script(folder, "job", Program);

    public CommandResource Resource => new() { Name = "program", Start = [_program, "start"], Stop = [_program, "stop"], Monitor = [_program, "monitor"], MonitorIntervalMs = 500 };

    public bool Runs(int host) => File.Exists(PathOf(host, "runs"));

    public void Crash(int host) => File.Delete(PathOf(host, "runs"));

    public void Break(int host) => File.WriteAllText(PathOf(host, "broken"), "");

    /// <summary>From now on its stop fails.</summary>
    public void Stick(int host) => File.WriteAllText(PathOf(host, "stuck"), "");

    public void Repair(int host)
    {
        File.Delete(PathOf(host, "broken"));
        File.Delete(PathOf(host, "stuck"));
    }

    internal static string Script(string folder, string name, string text) =>
        ExecutableFile.Write(Path.Combine(folder, name), text + "\n");

    private string PathOf(int host, string what) => $"{_program}.{lab.Host(host)}.{what}";
}
