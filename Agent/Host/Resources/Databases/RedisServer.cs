using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Asks a Redis server through the socket and with the password that the redis OCF agent uses.</summary>
internal sealed class RedisServer(OcfResource clone)
{
    /// <summary>A replica confirms its offset every second.</summary>
    private const int LongestSilenceSeconds = 2;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>The second follows a new password in a file that the server has not loaded.</summary>
    private static readonly string[] Refusals = ["ERR max number of clients reached", "NOAUTH Authentication required"];

    /// <summary>CLIENT PAUSE holds a write back, and a failover waits for the reading.</summary>
    private static readonly TimeSpan WritePatience = TimeSpan.FromMilliseconds(500);

    /// <summary>These errors are about one command, key, connection or moment.</summary>
    private static readonly string[] PassingErrors = ["ERR", "WRONGTYPE", "NOPERM", "NOAUTH", "AUTH", "BUSY", "LOADING"];

    private string RunFolder => Parameter("rundir", "/var/run/redis");

    private string Client => Parameter("client_bin", "/usr/bin/redis-cli");

    private string PidFile => Path.Combine(RunFolder, Parameter("pidfile_name", "redis-server.pid"));

    private int? Process => int.TryParse(PromotableCopies.Read(PidFile), provider: null, out var process) ? process : null;

    public CopyReading? Read() => Parse(Query(Patience).Output) is { } reading ? reading with { WriteRefusal = TryWrite() } : null;

    /// <summary>How far it has read the files that it is loading; 0: there are none. It is too slow to answer meanwhile.</summary>
    public ulong LoadedBytes() => Process is { } process && Runs(process) ? new ProcessFiles(process).ReadOffsets() : 0;

    /// <inheritdoc cref="IDatabase.Ask"/>
    public ServerAnswer Ask(TimeSpan longest)
    {
        var answer = AnswerOf(Query(longest));
        var isUnasked = answer.HasTimedOut && !ProgramRun.IsPrompt(new ProgramCall(Client, "--version"));
        return isUnasked ? answer with { Condition = ServerCondition.Unasked } : answer;
    }

    internal static ServerAnswer AnswerOf(ProgramEnd query)
    {
        if (Parse(query.Output) is { } reading)
            return new(reading.IsPrimary ? ServerCondition.Primary : ServerCondition.Standby);
        if (query.WasPrevented)
            return new(ServerCondition.Unasked);
        var said = query.Output + query.Errors;
        if (Array.Find(Refusals, words => said.Contains(words, StringComparison.Ordinal)) is { } refusal)
            return new(ServerCondition.Refusing, refusal);
        // A full server may also close the connection before its refusal is read, and one that runs a long script says BUSY.
        var isGone = query.Missing || said.Contains("Could not connect", StringComparison.Ordinal);
        return new(isGone ? ServerCondition.Failed : ServerCondition.Silent) { HasTimedOut = query is { ExitCode: null, Missing: false } };
    }

    /// <inheritdoc cref="IDatabase.Kill"/>
    public bool Kill()
    {
        if (Process is not { } process || !Runs(process))
            return false;
        ProcessSignal.Send(process, Signal.Kill);
        return Polling.Until(() => !Runs(process), Patience, TimeSpan.FromMilliseconds(50));
    }

    /// <summary>The PID file may be stale.</summary>
    private bool Runs(int process) => MountTable.Text(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/cmdline")) is { } line
        && Path.GetFileName(line.Split(' ', '\0')[0]) == Path.GetFileName(Parameter("bin", "redis-server"));

    /// <summary>Redis checks SETRANGE as it does any write. With an empty value, it neither creates nor changes the key.</summary>
    /// <returns>Its refusal, if any.</returns>
    private string? TryWrite()
    {
        var answer = Send("setrange clusterportal:write-test 0 \"\"\n", WritePatience).Output.Trim();
        var code = answer.Split(' ')[0];
        var isError = code.Length > 0 && code.All(char.IsAsciiLetterUpper);
        return isError && !PassingErrors.Contains(code, StringComparer.Ordinal) ? ProgramEnd.Excerpt(answer) : null;
    }

    private ProgramEnd Query(TimeSpan longest) =>
        Send("ping\ninfo replication\ninfo persistence\ninfo keyspace\nconfig get min-slaves-to-write\n", longest);

    private ProgramEnd Send(string commands, TimeSpan longest)
    {
        var file = Parameter("config", File.Exists("/etc/redis.conf") ? "/etc/redis.conf" : "/etc/redis/redis.conf");
        var environment = (PromotableCopies.Read(file) ?? "").Split('\n', StringSplitOptions.TrimEntries)
            .Select(line => line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries)).Where(words => words is ["requirepass", _])
            .TakeLast(1).ToDictionary(_ => "REDISCLI_AUTH", words => words[1], StringComparer.Ordinal);
        var socket = Path.Combine(RunFolder, Parameter("socket_name", "redis.sock"));
        var call = new ProgramCall(Client, "-s", socket)
        {
            Environment = environment,
            Input = commands,
        };
        return ProgramRun.Run(call, longest);
    }

    internal static CopyReading? Parse(string output)
    {
        var lines = output.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var info = Fields(lines, ':');
        if (info("master_replid") is not { Length: >= 8 } history || info("loading") is null)
            return null;
        var (isPrimary, fork) = (info("role") == "master", Number(info("second_repl_offset")));
        var replicas = Enumerable.Range(0, lines.Length).Select(i => info(string.Create(CultureInfo.InvariantCulture, $"slave{i}")))
            .OfType<string>().Select(replica => Fields(replica.Split(','), '='));
        // Redis answers a ping with this error for as long as it refuses writes because it cannot save them.
        var refusal = Array.Find(lines, line => line.StartsWith("MISCONF", StringComparison.Ordinal));
        return new("redis", new(history[..8], Number(info("master_repl_offset"))))
        {
            Forks = fork > 0 && info("master_replid2") is { Length: >= 8 } parent ? [new(parent[..8], fork - 1)] : [],
            IsPrimary = isPrimary,
            IsRecovering = info("loading") != "0",
            IsStreaming = info("master_link_status") == "up",
            WriteObstacle = refusal is null ? null : Sentence.Verbatim(ProgramEnd.Excerpt(refusal)),
            IsInMemory = true,
            IsEmpty = !output.Contains(":keys=", StringComparison.Ordinal),
            IsPersistent = info("aof_enabled") == "1",
            NeededStandbys = info("min_slaves_good_slaves") is null ? 0 : (int)Math.Clamp(Number(lines[^1]), 1, 1_000),
            ReadyStandbys = (int)Number(info("min_slaves_good_slaves")),
            Followers =
            [
                .. replicas.Where(replica => replica("state") == "online" && Number(replica("lag")) <= LongestSilenceSeconds)
                    .Select(replica => new Follower(Node: null, Number(replica("offset")))),
            ],
        };
    }

    private static Func<string, string?> Fields(string[] pairs, char separator) =>
        name => Array.Find(pairs, pair => pair.StartsWith(name + separator, StringComparison.Ordinal))?[(name.Length + 1)..];

    private static ulong Number(string? text) => CopyState.Number(text ?? "");

    private string Parameter(string name, string usual) =>
        clone.Parameters.GetValueOrDefault(name) is { Length: > 0 } given ? given : usual;
}
