using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>A database server as the core sees it. Every call may block, so none runs on the core's thread.</summary>
internal static class OffloadedDatabase
{
    /// <inheritdoc cref="ICopyHost.Database"/>
    /// <param name="savedLog">Gets the folder in which a rewind has saved the log that it drops.</param>
    public static IDatabase? Of(OcfResource clone, RoutineThread thread, Action<string> savedLog) => clone.Type switch
    {
        "pgsqlms" when new PostgresServer(clone) is { Files.Version: null or >= 12 } server => new Postgres(server, thread, savedLog),
        "redis" => new Redis(new(clone), thread),
        _ => null,
    };

    private sealed class Redis(RedisServer server, RoutineThread thread) : IDatabase
    {
        public Routine<CopyReading?> Read() => thread.Offload(server.Read, _ => null);

        public Routine<ServerAnswer> Ask(TimeSpan longest) => thread.Offload(() => server.Ask(longest), _ => new(ServerCondition.Silent));

        public Routine<bool> Kill() => thread.Offload(server.Kill, _ => false);

        public IEnumerable<AttributeValue> Endorse(string node) => [];
    }

    private sealed class Postgres(PostgresServer server, RoutineThread thread, Action<string> savedLog) : IDiskDatabase
    {
        public Routine<CopyReading?> Read() => thread.Offload(() => server.Reader.Read(), _ => null);

        public Routine<ServerAnswer> Ask(TimeSpan longest) =>
            thread.Offload(() => server.Health.Ask(longest), _ => new(ServerCondition.Silent));

        public IEnumerable<AttributeValue> Endorse(string node) => server.Endorse(node);

        public Routine<DataFiles> LookAtFiles() =>
            thread.Offload(server.Files.Look, _ => new(server.Files.Folder, Stamp: null, FullFolder: null));

        public Routine<ServerPulse> TakePulse() => thread.Offload(new PostgresPulse(server).Take, _ => ServerPulse.None);

        public Routine<bool> TestDisk() => thread.Offload(() => server.TestDisk(thread.Ending), _ => false);

        public Routine<bool> NoteDivergence(Divergence divergence) => thread.Offload(() => server.NoteDivergence(divergence), _ => false);

        public Routine<string?> SetSynchronousStandbys(IReadOnlyList<string> nodes) =>
            thread.Offload(() => server.SetSynchronousStandbys(nodes), _ => "");

        public Routine<bool> Checkpoint(TimeSpan longest) =>
            thread.Offload(() => server.RunQuery(server.Port, "checkpoint", longest).Ok, _ => false);

        public Routine<bool> FinishPromotion() => thread.Offload(server.FinishPromotion, _ => false);

        public Routine<RewindResult> Rewind(PrimaryRecord primary, CancellationToken cancellation) => thread.Offload(
            () => new PostgresRejoin(server, primary, savedLog, thread.Ending).Run(cancellation), why => new(Sentence.Verbatim(why)));

        public Routine<string> LastWords() => thread.Offload(new PostgresLog(server).LastWords, _ => "");

        public Routine<bool> WaitsOnlyForArchiver() => thread.Offload(server.Archiver.HoldsUpShutdown, _ => false);

        public Routine<bool> AbandonArchiving() => thread.Offload(server.Archiver.Abandon, _ => false);

        public Routine<ControlFile> ReadControlFile() =>
            thread.Offload(server.ReadControlFile, _ => new(Reading: null, WasShutDown: false, CrashedAsPrimary: true));

        public Routine<DataInspection> Inspect(TimeSpan longest, bool mayOverrun) =>
            thread.Offload(() => server.Replay.Inspect(longest, mayOverrun), why => new(Reading: null, Sentence.Verbatim(why)));

        public Routine<bool> HasEnded() => thread.Offload(() => server.Processes.AreGone, _ => false);

        public Routine<bool> Kill() => thread.Offload(server.Processes.End, _ => false);
    }
}
