using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Resources.Databases;
using static ClusterPortal.Agent.Host.Tests.Resources.PostgresSite;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>The first server has crashed with a row that its successor lacks.</summary>
[Trait("Suite", "extended")]
public sealed class PostgresRejoinTests : IDisposable
{
    private readonly Lazy<PostgresSite> _site = new();
    private readonly List<string> _saved = [];

    private PostgresSite Site => _site.Value;

    private PostgresFiles Files => Site.First.Files;

    [RootFact]
    public void It_rewinds_its_own_files_and_saves_the_log_that_it_drops()
    {
        Diverge("wal_log_hints = on");
        var inode = InodeOfData();

        Assert.Null(Rejoin().Failure);

        Assert.Equal(inode, InodeOfData());
        var log = string.Concat(Directory.GetFiles(Assert.Single(_saved)).Select(File.ReadAllText));
        Assert.Contains("lost row", log, StringComparison.Ordinal);
        AssertFollows();
    }

    [RootFact]
    public void A_linked_log_stays_where_it_is()
    {
        Diverge("wal_log_hints = on");
        var elsewhere = Files.Folder + "-wal";
        Directory.Move(Files.LogFolder, elsewhere);
        Directory.CreateSymbolicLink(Files.LogFolder, elsewhere);

        Assert.Null(Rejoin().Failure);

        Assert.Equal(elsewhere, new DirectoryInfo(Files.LogFolder).LinkTarget);
        AssertFollows();
    }

    [RootFact]
    public void An_obstacle_leaves_the_copy_as_it_is()
    {
        Diverge("wal_log_hints = off");
        Assert.Contains("wal_log_hints", $"{Rejoin().Failure}", StringComparison.Ordinal);
        Set(Site.First, "synchronous_commit = local");
        Assert.Contains("may have acknowledged rows", $"{Rejoin().Failure}", StringComparison.Ordinal);
        PgCtl(Site.Second, "stop");
        Assert.False(Rejoin(new("first", PrimaryStage.Promoted, "", default, [])).HasReachedPrimary);

        Assert.Empty(_saved);
        PgCtl(Site.First, "start");
        Assert.Equal("first, lost row", Rows(Site.First));
    }

    [RootFact]
    public void An_interrupted_rewind_leaves_no_database_and_gets_a_full_copy()
    {
        Diverge("wal_log_hints = on");
        Site.First.Replay.Inspect(Patience);
        using (var interrupted = new PostgresRebuild(Site.First, CancellationToken.None))
            interrupted.RewindInPlace(Patience);
        Assert.Equal((null, true), (Files.Look().Stamp, Files.Look().IsHalfRewound));
        Directory.Delete(Files.Folder, recursive: true);

        Assert.Null(Rejoin().Failure);

        AssertFollows();
    }

    [RootFact]
    public void A_history_that_may_repeat_a_number_gets_a_full_copy()
    {
        Diverge();
        Site.First.NoteDivergence(Divergence.OtherHistory);

        Assert.Null(Rejoin().Failure);

        Assert.NotEmpty(Directory.GetFiles(Assert.Single(_saved)));
        AssertFollows();
    }

    [RootFact]
    public void A_standby_follows_two_promotions_that_it_has_missed()
    {
        Site.StartFirst("archive_mode = on", "archive_command = 'true'");
        Site.Query(Site.First, "create table orders as select 'first' n");
        Site.StartSecond();
        PgCtl(Site.Second, "stop");
        foreach (var row in (string[])["second", "third"])
        {
            Site.First.Processes.End();
            Site.First.Replay.Inspect(Patience);
            PgCtl(Site.First, "start");
            PgCtl(Site.First, "promote");
            Assert.True(Site.First.FinishPromotion());
            Site.Query(Site.First, $"insert into orders values ('{row}')");
        }

        PgCtl(Site.Second, "start");

        Until(() => Rows(Site.Second) == "first, second, third");
    }

    public void Dispose()
    {
        if (_site.IsValueCreated)
            Site.Dispose();
    }

    private void Diverge(params string[] settings)
    {
        Site.StartFirst(settings);
        Site.Query(Site.First, "create table orders as select 'first' n");
        Site.StartSecond();
        PgCtl(Site.Second, "promote");
        Assert.True(Site.Second.FinishPromotion());
        Site.Query(Site.First, "insert into orders values ('lost row')");
        Site.Query(Site.Second, "insert into orders values ('second')");
        Site.First.Processes.End();
        Set(Site.First, "synchronous_standby_names = 'second'");
        Site.First.NoteDivergence(Divergence.Overrun);
    }

    private RewindResult Rejoin()
    {
        var primary = Site.Second.Reader.Read()!;
        return Rejoin(new("second", PrimaryStage.Promoted, primary.Database, primary.Position, primary.Forks));
    }

    private RewindResult Rejoin(PrimaryRecord primary) =>
        new PostgresRejoin(Site.First, primary, _saved.Add, CancellationToken.None).Run(CancellationToken.None);

    private string InodeOfData() => Tool.Run("stat", "-c", "%i", Files.Folder + "/PG_VERSION");

    private string Rows(PostgresServer server) => Site.Query(server, "select string_agg(n, ', ' order by n) from orders");

    private void AssertFollows()
    {
        var folders = Directory.GetDirectories(Path.GetDirectoryName(Files.Folder)!);
        Assert.Equal(_saved, folders.Where(folder => folder.StartsWith(Files.Folder + ".", StringComparison.Ordinal)));
        Assert.Equal("2", Site.First.Replay.Inspect(Patience).Reading?.Position.History);
        PgCtl(Site.First, "start");
        Until(() => Site.First.Reader.Read() is { IsStreaming: true } && Rows(Site.First) == "first, second");
    }
}
