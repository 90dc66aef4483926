namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>A backup that the release wrote is restored by today's portal.</summary>
public abstract class BackupTests(UpgradedPortal portal)
{
    [Fact]
    public void The_backup_of_the_release_restores_whole() =>
        Release.AssertNoneGone(Release.Lines(portal.Release.Json("answers.json")), Release.Lines(portal.Answers));

    [Trait("Suite", "extended")]
    public sealed class FirstRelease(FirstBackup restored) : BackupTests(restored), IClassFixture<FirstBackup>;

    [Trait("Suite", "extended")]
    public sealed class SecondRelease(SecondBackup restored) : BackupTests(restored), IClassFixture<SecondBackup>;

    [Trait("Suite", "extended")]
    public sealed class ThirdRelease(ThirdBackup restored) : BackupTests(restored), IClassFixture<ThirdBackup>;

    [Trait("Suite", "extended")]
    public sealed class FourthRelease(FourthBackup restored) : BackupTests(restored), IClassFixture<FourthBackup>;

    [Trait("Suite", "extended")]
    public sealed class FifthRelease(FifthBackup restored) : BackupTests(restored), IClassFixture<FifthBackup>;

    [Trait("Suite", "extended")]
    public sealed class SixthRelease(SixthBackup restored) : BackupTests(restored), IClassFixture<SixthBackup>;

    [Collection(nameof(SeventhBackup))]
    public sealed class SeventhRelease(SeventhBackup restored) : BackupTests(restored);
}
