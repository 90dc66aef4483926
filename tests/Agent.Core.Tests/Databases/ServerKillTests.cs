using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Databases;

public sealed class ServerKillTests
{
    private static readonly CopyReading Replica = new("redis", new("history", 1));

    [Fact]
    public void A_server_in_memory_is_killed_only_if_it_hangs_or_cannot_exit()
    {
        var cannotSave = Replica with { WriteObstacle = Sentence.Verbatim("MISCONF") };

        Assert.True(IsKilled(new(ServerCondition.Silent) { HasTimedOut = true }, reading: null));
        Assert.True(IsKilled(new(ServerCondition.Standby), cannotSave));
        Assert.False(IsKilled(new(ServerCondition.Standby), Replica));
        Assert.False(IsKilled(new(ServerCondition.Primary), cannotSave with { IsPrimary = true }));
        Assert.False(IsKilled(new(ServerCondition.Refusing), reading: null));
        Assert.False(IsKilled(new(ServerCondition.Silent), reading: null));
    }

    private static bool IsKilled(ServerAnswer answer, CopyReading? reading) =>
        ServerKill.IsNeeded(new InMemory(answer, reading)).GetResult();

    private sealed class InMemory(ServerAnswer answer, CopyReading? reading) : IDatabase
    {
        public Routine<CopyReading?> Read() => Done(reading);

        public Routine<ServerAnswer> Ask(TimeSpan longest) => Done(answer);

        public Routine<bool> Kill() => Done(true);

        public IEnumerable<AttributeValue> Endorse(string node) => [];

        private static Routine<T> Done<T>(T result)
        {
            var routine = new Routine<T>();
            routine.Complete(result);
            return routine;
        }
    }
}
