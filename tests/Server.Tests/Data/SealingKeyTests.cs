using System.Security.Cryptography;
using ClusterPortal.Server.Data;
using Microsoft.Extensions.Configuration;

namespace ClusterPortal.Server.Tests.Data;

public sealed class SealingKeyTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cp").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void What_is_sealed_opens_with_the_same_file_alone()
    {
        var key = Key("sealing.key");
        key.Prepare(isNeeded: false);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key.File!));
        var text = key.Seal("<key>secret</key>");
        Assert.DoesNotContain("secret", text, StringComparison.Ordinal);
        Assert.Equal("<key>secret</key>", Key("sealing.key").Open(text));
        Assert.Equal("<open/>", key.Open("<open/>")); // from before there was a sealing key

        var other = Key("other.key");
        other.Prepare(isNeeded: false);
        Assert.ThrowsAny<CryptographicException>(() => other.Open(text));
    }

    [Fact]
    public void A_lost_file_is_never_replaced_by_a_new_key() =>
        Assert.Contains("Restore the sealing.key", Assert.Throws<InvalidOperationException>(() => Key("lost.key").Prepare(isNeeded: true)).Message, StringComparison.Ordinal);

    private SealingKey Key(string file) => new(new ConfigurationBuilder().AddInMemoryCollection([new("SealingKey", Path.Combine(_directory, file))]).Build());
}
