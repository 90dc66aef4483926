using System.Globalization;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads the blocks that define what can be tracked: vrrp_script, vrrp_track_process and track_file.</summary>
internal static class KeepalivedTrackers
{
    /// <summary>keepalived is told of these changes by the kernel; the agent looks this often.</summary>
    public const int PollMs = 250;

    /// <summary>Null when the block lacks what it needs; its line then has a warning.</summary>
    public static NodeCondition? Read(Statement block)
    {
        block.Line.Translated($"A condition of the groups that track it, checked on every node.");
        var name = ImportedNames.Plain(block.Value);
        return block.Name switch
        {
            "vrrp_script" => Script(block, name),
            "vrrp_track_process" => Process(block, name),
            _ => File(block, name),
        };
    }

    public static InterfaceCondition Link(string name) =>
        new() { Name = ImportedNames.Plain(name), Interface = name, IntervalMs = PollMs };

    /// <summary><c>weight N [reverse|noreverse]</c>, wherever it stands in the line.</summary>
    public static NodeCondition Weighted(NodeCondition condition, Statement statement)
    {
        var words = statement.Words.Select(word => word.Text).ToList();
        if (words.LastIndexOf("weight") is not (>= 0 and var at))
            return condition;
        var (weight, direction) = (words.ElementAtOrDefault(at + 1), words.ElementAtOrDefault(at + 2));
        if (!int.TryParse(weight, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            || number is < -254 or > 254)
        {
            statement.Line.Warning(statement.Column, WarningKind.AsBefore,
                $"A weight is a number from -254 to 254. Like keepalived, the import skips this one.");
            return condition;
        }

        return condition with { Weight = number, Reverse = direction is null ? condition.Reverse : direction == "reverse" };
    }

    private static NodeCondition? Script(Statement block, string name)
    {
        Known(block, ["script", "interval", "timeout", "weight", "rise", "fall", "user", "init_fail"]);
        if (block.Last("script") is not { } script || KeepalivedCommands.Read(script) is not { } command)
            return Incomplete(block);
        return Weighted(new ScriptCondition
        {
            Name = name,
            Command = command,
            IntervalMs = Duration(block.Last("interval")) ?? 1_000,
            TimeoutMs = Duration(block.Last("timeout")),
            Rise = Count(block.Last("rise"), least: 1) ?? 1,
            Fall = Count(block.Last("fall"), least: 1) ?? 1,
            InitFail = block.Last("init_fail") is not null,
            User = block.Last("user") is { } user ? KeepalivedCommands.User(user, skip: 1) : null,
        }, block.Last("weight") ?? block);
    }

    private static NodeCondition? Process(Statement block, string name)
    {
        Known(block,
            ["process", "param_match", "weight", "quorum", "quorum_max", "fork_delay", "terminate_delay", "delay", "full_command"]);
        if (block.Last("process") is not { Value.Length: > 0 } process)
            return Incomplete(block);
        var maximum = Count(block.Last("quorum_max"), least: 0);
        return Weighted(new ProcessCondition
        {
            Name = name,
            Process = process.Value,
            Arguments = [.. process.Words.Skip(2).Select(word => word.Text)],
            FullCommand = block.Last("full_command") is not null,
            Match = block.Last("param_match")?.Value switch
            {
                null => null,
                "initial" => ArgumentMatch.Initial,
                "partial" => ArgumentMatch.Partial,
                _ => ArgumentMatch.Exact,
            },
            Minimum = Math.Min(Count(block.Last("quorum"), least: 1) ?? 1, maximum ?? int.MaxValue),
            Maximum = maximum,
            IntervalMs = PollMs,
            Rise = Polls(block.Last("fork_delay") ?? block.Last("delay")),
            Fall = Polls(block.Last("terminate_delay") ?? block.Last("delay")),
        }, block.Last("weight") ?? block);
    }

    private static NodeCondition? File(Statement block, string name)
    {
        Known(block, ["file", "weight", "init_file"]);
        if (block.Last("file") is not { Value: ['/', ..] } file)
            return Incomplete(block);
        if (block.Last("init_file") is { } init)
            init.Line.Warning(init.Words[0].Column, $"The agent does not write the file. Until you do, a missing file counts as 0.");
        return Weighted(new FileCondition { Name = name, Path = file.Value, Weight = 1, IntervalMs = PollMs }, block.Last("weight")
            ?? block);
    }

    private static void Known(Statement block, string[] keywords)
    {
        foreach (var statement in block.Block)
        {
            if (keywords.Contains(statement.Name, StringComparer.Ordinal))
                statement.Line.Applied($"A setting of the condition.");
            else
                KeepalivedDirectives.Unknown(statement, keywords);
        }
    }

    private static NodeCondition? Incomplete(Statement block)
    {
        block.Line.Warning(block.Column, WarningKind.AsBefore, $"This block is incomplete. Like keepalived, the import skips it.");
        return null;
    }

    private static int Polls(Statement? delay) => Math.Min(1_000, 1 + (((delay?.Milliseconds(zero: true) ?? 0) + PollMs - 1) / PollMs));

    private static int? Duration(Statement? statement) =>
        statement?.Value is null or "0" ? null : statement.Limited(statement.Milliseconds(), 100, 86_400_000);

    private static int? Count(Statement? statement, int least) => statement?.Limited(statement.Number(least), least, 1_000);
}
