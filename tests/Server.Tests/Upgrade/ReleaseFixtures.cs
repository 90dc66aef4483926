namespace ClusterPortal.Server.Tests.Upgrade;

public sealed class FirstBackup() : UpgradedPortal.FromBackup(Release.First);

public sealed class SecondBackup() : UpgradedPortal.FromBackup(Release.Second);

public sealed class ThirdBackup() : UpgradedPortal.FromBackup(Release.Third);

public sealed class FourthBackup() : UpgradedPortal.FromBackup(Release.Fourth);

public sealed class FifthBackup() : UpgradedPortal.FromBackup(Release.Fifth);

public sealed class SixthBackup() : UpgradedPortal.FromBackup(Release.Sixth);

public sealed class SeventhBackup() : UpgradedPortal.FromBackup(Release.Seventh);

public sealed class FirstDatabase() : UpgradedPortal.FromDatabase(Release.First);

public sealed class SecondDatabase() : UpgradedPortal.FromDatabase(Release.Second);

public sealed class ThirdDatabase() : UpgradedPortal.FromDatabase(Release.Third);

public sealed class FourthDatabase() : UpgradedPortal.FromDatabase(Release.Fourth);

public sealed class FifthDatabase() : UpgradedPortal.FromDatabase(Release.Fifth);

public sealed class SixthDatabase() : UpgradedPortal.FromDatabase(Release.Sixth);

public sealed class SeventhDatabase() : UpgradedPortal.FromDatabase(Release.Seventh);

[CollectionDefinition(nameof(SeventhBackup))]
public sealed class SeventhBackupCollection : ICollectionFixture<SeventhBackup>;
