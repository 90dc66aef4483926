using System.CommandLine;
using System.Reflection;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Commands;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>A user of <c>clusterportal</c> with a home directory. CLUSTERPORTAL_CLI names a published program to test.</summary>
public sealed class CliUser : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("cpc");

    public CliUser() => Variables["XDG_CONFIG_HOME"] = _home.FullName;

    public static string[] Program => Environment.GetEnvironmentVariable("CLUSTERPORTAL_CLI") is { Length: > 0 } published ? [published]
        : [Environment.ProcessPath!, Built];

    public Dictionary<string, string> Variables { get; } = [];

    public string LoginFile => PathOf("clusterportal/login.json");

    private static string Built =>
        typeof(CliUser).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == "Cli").Value!;

    /// <summary>By reflection, because the tests only build the CLI and do not reference it.</summary>
    public static Command Commands()
    {
        var agent = Assembly.LoadFrom(Built).GetType("ClusterPortal.Client.Cli.InstalledAgent", throwOnError: true)!;
        return new CommandLine(CommandLine.Name, (INodeProgram)Activator.CreateInstance(agent, [Array.Empty<string>()])!).Build();
    }

    public string PathOf(string name) => Path.Combine(_home.FullName, name);

    public string Write(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        return PathOf(name);
    }

    public RunningCommand Start(params string[] arguments) => new([.. Program, .. arguments], Variables);

    /// <summary>Runs a command to its end. No command may print a token, a stack trace or a control character.</summary>
    public async Task<Outcome> RunAsync(int expectedCode, string[] arguments, string input = "")
    {
        using var command = Start(arguments);
        await command.Process.StandardInput.WriteAsync(input);
        var outcome = await command.EndAsync();
        Assert.True(outcome.Code == expectedCode, $"{string.Join(' ', arguments)}: {outcome}");
        Assert.DoesNotMatch(@"cp_[0-9a-f]{32}_|Unhandled exception|[\p{Cc}\u202e-[\n\t]]", outcome.Out + outcome.Errors);
        return outcome;
    }

    /// <summary>Runs a command on a pseudo-terminal, answers its question, and returns its exit code.</summary>
    public Task<int> AnswerAsync(string answer, params string[] arguments) => TypeAsync("Continue? [y/N]", answer + "\n", arguments);

    /// <summary>The same with any keys, once the command has printed the prompt.</summary>
    public async Task<int> TypeAsync(string prompt, string keys, params string[] arguments)
    {
        var line = string.Join(' ', Program.Concat(arguments).Select(word => $"'{word}'"));
        using var command = new RunningCommand(["script", "--quiet", "--return", "--command", line, "/dev/null"], Variables);
        await command.PrintedAsync(prompt);
        await command.Process.StandardInput.WriteAsync(keys);
        await command.Process.WaitForExitAsync().WaitAsync(Wait.Patience);
        return command.Process.ExitCode;
    }

    public async Task<string> OkAsync(params string[] arguments) => (await RunAsync(0, arguments)).Out;

    public async Task<JsonNode> JsonAsync(params string[] arguments) => JsonNode.Parse(await OkAsync([.. arguments, "-o", "json"]))!;

    /// <summary>The command fails with this code and text, and prints no result.</summary>
    public async Task FailsAsync(int code, string text, params string[] arguments)
    {
        var outcome = await RunAsync(code, arguments);
        Assert.Contains(text, outcome.Errors, StringComparison.Ordinal);
        Assert.Empty(outcome.Out);
    }

    public void Dispose() => _home.Delete(recursive: true);
}
