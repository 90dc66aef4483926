using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>An OCF agent with the exit codes and scores of pgsqlms, and the agent's own questions to the server.</summary>
internal sealed class SimulatedCopyHost(Cluster cluster, SimulatedServer server, AttributeSession session, IRoutineClock clock)
    : ICopyHost, IDiskDatabase
{
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(100);

    public OcfResource Clone => cluster.Database!.Clone;

    public IReadOnlyList<string> Nodes { get; } =
        [.. cluster.Machines.Select(machine => machine.Name).Where(node => node != cluster.Topology.Quorum.Witness)];

    public TimeSpan NotifyTimeout => TimeSpan.FromMilliseconds(Clone.MonitorTimeoutMs);

    public TimeSpan DeclaredStopTimeout => TimeSpan.FromMilliseconds(Clone.StopTimeoutMs);

    public bool? CommitAlone => Clone.CommitAlone;

    public TimeSpan Deadtime => TimeSpan.FromMilliseconds(cluster.Topology.Timing.DeadtimeMs);

    public bool CanBeFenced => FencePlan.Levels(cluster.Topology, server.Machine.Name).Count > 0;

    public bool IsManaged =>
        server.Machine.Topology.Groups.Any(group => group.Unmanaged != true && group.Resources.Any(one => one.Name == Clone.Name));

    public IDatabase? Database => Clone.Coordinated == true ? this : null;

    private int Status => server switch
    {
        { Runs: true } => server.IsPrimary ? 8 : 0,
        _ when server.WasShutDown || Database is null => 7,
        _ => server.WasPrimary ? 9 : 1,
    };

    public CopyRecord? LoadRecord() => server.Machine.Kernel.CopyRecord;

    public void SaveRecord(CopyRecord? record) => server.Machine.Kernel.CopyRecord = record;

    public async Routine<Sentence?> VerifyReplica() => null;

    public void Changed() => server.Machine.TellConditions();

    public async Routine<AgentResult> Run(AgentCall call, CancellationToken cancellation)
    {
        if (call.Verb != "monitor")
            cluster.Pause?.NoteHarm($"{server.Machine.Name} calls {call.Verb} for {Clone.Name}");
        if (server.Sickness == Sickness.NoProcesses)
            return await Answer(() => new AgentResult(ExitCode: null, ResourceWord.Unasked(Sentence.Verbatim("no process starts"))));
        var hangs = server.HangsIn == call.Verb || !server.CanBeAsked || (server.HasHungDisk && call.Verb is not ("monitor" or "notify"));
        server.HangsIn = server.HangsIn == call.Verb ? null : server.HangsIn;
        var takes = hangs ? 2 * call.Longest : Moment(300) + (call.Verb == "start" ? server.Slowness : default);
        int? code = await Spend(takes, call.Longest, cancellation) ? await Act(call, cancellation) : null;
        if (code is null && call.Verb == "promote")
            PromoteLater();
        if (call.Verb != "monitor" || code is not (0 or 8))
            cluster.Trace.Write(server.Machine.Name, $"OCF {call.Verb} {call.Step?.Stage} {call.Step?.Action}: {code}");
        var detail = Sentence.Verbatim($"exit status {code}");
        return new(code, code is 0 or 8 ? ResourceWord.Running(detail) : code is 7 ? ResourceWord.Stopped(detail)
            : ResourceWord.Unknown(detail));
    }

    public IEnumerable<AttributeValue> Endorse(string node) => [new(CopyAttributes.ScoreKey(Clone.Name, node), "1001")];

    public Routine<CopyReading?> Read() =>
        Answer(() => server is { Runs: true, HasNoFreeConnection: false, CanBeAsked: true } ? server.Read() : null);

    public Routine<ServerAnswer> Ask(TimeSpan longest) => Answer(() => new ServerAnswer(Status switch
    {
        _ when server.Sickness is Sickness.NoProcesses or Sickness.SlowPrograms => ServerCondition.Unasked,
        0 or 8 when !server.CanBeAsked => ServerCondition.Silent,
        0 => ServerCondition.Standby,
        8 => ServerCondition.Primary,
        _ => ServerCondition.Failed,
    }));

    public Routine<DataFiles> LookAtFiles() => Answer(() =>
        new DataFiles("/data", server.IsHalfRewound ? null : server.Stamp, server.IsFull ? "/data" : null)
        {
            Divergence = server.Divergence,
            IsHalfRewound = server.IsHalfRewound,
        });

    public async Routine<bool> Checkpoint(TimeSpan longest)
    {
        var isDone = server is { HasHungDisk: false, CanBeAsked: true };
        await clock.Delay(isDone ? Slice : longest);
        return isDone;
    }

    public async Routine<bool> FinishPromotion() => true;

    public async Routine<RewindResult> Rewind(PrimaryRecord primary, CancellationToken cancellation)
    {
        await clock.Delay(Slice);
        if (cluster.Database!.SourceOf(server) is null || cancellation.IsCancellationRequested)
            return new(Sentence.Verbatim("the primary does not answer"), HasReachedPrimary: false);
        if (server is { Runs: true } or { IsFull: true } or { HasHungDisk: true } or { IsHalfRewound: false, Setting.IsOn: false })
            return new(Sentence.Verbatim("it cannot be rewound"));
        cluster.Trace.Write(server.Machine.Name, $"DATABASE rewinds");
        server.BeginRewind();
        cluster.Database.Announce(server, "rewinds");
        await clock.Delay(10 * Slice);
        if (cluster.Database.SourceOf(server) is not { } source)
            return new(Sentence.Verbatim("the primary has gone"));
        server.Rebuild(source);
        return new();
    }

    public async Routine<ServerPulse> TakePulse()
    {
        var sinceLogWritten = server.LogWrittenAt == Instant.Past ? TimeSpan.MaxValue : clock.Now - server.LogWrittenAt;
        return new(sinceLogWritten, WaitsForDisk: server is { Runs: true, HasHungDisk: true });
    }

    public async Routine<bool> TestDisk()
    {
        while (server.HasHungDisk)
            await clock.Delay(Slice);
        return await Answer(() => server.Sickness != Sickness.NoProcesses);
    }

    public Routine<bool> NoteDivergence(Divergence divergence) => Change(() => server.Divergence = divergence);

    public Routine<string?> SetSynchronousStandbys(IReadOnlyList<string> nodes) => Answer(() =>
    {
        if (server is not { Runs: true, HasNoFreeConnection: false, RefusesSettings: false, CanBeAsked: true, HasHungDisk: false })
            return server.RefusesSettings ? "ALTER SYSTEM is not allowed" : "";
        var step = nodes.Count == 0 ? "clears its setting" : "restores its setting";
        cluster.Trace.Write(server.Machine.Name, $"DATABASE {step}");
        server.Setting.Change(isOn: nodes.Count > 0);
        cluster.Database!.AcknowledgeLoneWrites();
        cluster.Database.Announce(server, step);
        return null;
    });

    public async Routine<string> LastWords() => "";

    public async Routine<bool> WaitsOnlyForArchiver() => server.WaitsForArchiver;

    public Routine<bool> AbandonArchiving() => Change(() => server.WaitsForArchiver = false);

    public Routine<ControlFile> ReadControlFile() => Answer(() =>
        new ControlFile(server.WasShutDown ? server.Read() : server.Read() with { Applied = 0 }, server.WasShutDown, Status == 9));

    public async Routine<DataInspection> Inspect(TimeSpan longest, bool mayOverrun)
    {
        if (server is { WasShutDown: true, WasPrimary: true })
            return new(server.Read());
        if (!await Spend(Moment(1_000) + server.Slowness, longest, CancellationToken.None) || server.Runs)
            return new(Reading: null, Sentence.Verbatim("it has not replayed its log"));
        server.Replay();
        return new(server.Read());
    }

    public Routine<bool> HasEnded() => Answer(() => !server.Runs);

    public Routine<bool> Kill() => Answer(server.Kill);

    private Routine<bool> Change(Action change) => Answer(() =>
    {
        change();
        return true;
    });

    private async Routine<int> Act(AgentCall call, CancellationToken cancellation)
    {
        if (server.HasHungDisk && call.Verb is not ("monitor" or "notify"))
            return 1;
        if (server.HasMistypedSetting || server is { Runs: true, HasNoFreeConnection: true })
            return 1;
        if (call.Verb is "demote" or "stop" && server is { IsPrimary: true, HasHungArchiver: true } && !await AwaitArchiver(call.Longest))
            return 1;
        switch (call.Verb, Status)
        {
            case ("monitor", var status):
                var rated = status == 8 && call.Interval > TimeSpan.Zero ? session.Table.Members : [];
                foreach (var member in rated.Where(member => Nodes.Contains(member.Node)))
                    await Rate(member.Node, ScoreOf(member.Node), cancellation);
                return status;
            case ("start" or "demote", 7) or ("demote", 8):
                server.ShutDown();
                var isFirst = server.WasPrimary && Nodes.All(node => CopyAttributes.ScoreIn(session.Table, Clone.Name, node) is not >= 0);
                server.Start();
                if (isFirst)
                    await Rate(session.Node, 1, cancellation);
                return 0;
            case ("promote", 0) when server.DiesInPromotion || server.HasLowLimit:
                server.Crash();
                return 1;
            case ("promote", 0):
                server.Promote();
                return 0;
            case ("stop", 0 or 7 or 8):
                server.ShutDown();
                return 0;
            default:
                return (call.Verb, Status) is ("notify", _) or ("start" or "demote", 0) or ("promote", 8) ? 0 : 1;
        }
    }

    private async Routine<bool> AwaitArchiver(TimeSpan longest)
    {
        var deadline = clock.Now + longest;
        server.ShutDown();
        server.WaitsForArchiver = true;
        while (server.WaitsForArchiver && clock.Now < deadline)
            await clock.Delay(Slice);
        return !server.WaitsForArchiver;
    }

    private int ScoreOf(string node) => node == session.Node ? 1001
        : cluster.Database!.Standbys.OrderByDescending(one => one.Log.Count).ToList().FindIndex(one => one.Machine.Name == node)
            is >= 0 and var rank ? 1000 - (10 * rank) : -1000;

    private async Routine Rate(string node, int score, CancellationToken cancellation)
    {
        if (CopyAttributes.ScoreIn(session.Table, Clone.Name, node) != score && !cancellation.IsCancellationRequested)
            await session.Write(new(CopyAttributes.ScoreKey(Clone.Name, node), $"{score}"), cancellation);
    }

    private void PromoteLater()
    {
        var run = server.Stamp;
        clock.After(Moment(3_000) + Slice, () =>
        {
            if (server.Stamp == run && Status == 0)
                server.Promote();
        });
    }

    /// <returns>False: it was killed first.</returns>
    private async Routine<bool> Spend(TimeSpan time, TimeSpan longest, CancellationToken cancellation)
    {
        for (var left = time < longest ? time : longest; left > TimeSpan.Zero && !cancellation.IsCancellationRequested; left -= Slice)
            await clock.Delay(left < Slice ? left : Slice);
        return time < longest && !cancellation.IsCancellationRequested;
    }

    /// <summary>The answer is a moment old when it arrives.</summary>
    private async Routine<T> Answer<T>(Func<T> look)
    {
        await clock.Delay(Moment(20));
        var answer = look();
        await clock.Delay(Moment(20));
        return answer;
    }

    private TimeSpan Moment(int mostMs) => cluster.HostRandom.Between(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(mostMs));
}
