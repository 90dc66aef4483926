using System.Text;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.FromFile;

public sealed class SharedSecretTests : IDisposable
{
    private const string Text = "0123456789abcdefghijklmnopqrstuv";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>The expected values are from <c>openssl kdf</c>.</summary>
    [Theory]
    [InlineData(Text)]
    [InlineData(Text + "\n")]
    [InlineData("\uFEFF" + Text + "\r\n")]
    public void Every_release_derives_the_same_id_and_keys(string saved)
    {
        var derived = Read(Encoding.UTF8.GetBytes(saved)).WithFirstRevision(new ClusterTopology { Name = "web", Nodes = [] });

        Assert.Equal("74388c854fe87cc9fbf3e2e52aa0c329", derived.Revision.ClusterId.ToString("N"));
        Assert.Equal("003756498db7282c0a7fd6c317c969ce6f9a732d92270da2127f3f393ca7601e",
            Convert.ToHexStringLower(Convert.FromBase64String(derived.Keys.Keys[0].Secret)));
        Assert.Equal(RevisionVerdict.Valid, RevisionSigning.Verify(derived.Revision,
            "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEiBKyUyz9jYIMpkmfOXQjdmuKKFqJ"
            + "anJMwCbSoAODz8Pp0o38QVmSalEGuMKJiXnNPZZNWszaEpgtgh3CtmM2Yg=="));
    }

    [Fact]
    public void Raw_bytes_count_whole() => Assert.NotEqual(
        Read([.. Enumerable.Repeat<byte>(0xff, 31), (byte)'\n']).ClusterId("web"),
        Read([.. Enumerable.Repeat<byte>(0xff, 31), (byte)' ']).ClusterId("web"));

    [Fact]
    public void A_secret_that_looks_like_UTF16_stays_raw_bytes() => Assert.NotEqual(
        Read(Encoding.UTF8.GetBytes(Text)).ClusterId("web"), Read([0xff, 0xfe, .. Encoding.Unicode.GetBytes(Text)]).ClusterId("web"));

    [Theory]
    [InlineData(0)]
    [InlineData(31)]
    [InlineData(5_000)]
    public void A_secret_of_another_size_is_refused(int length) =>
        Assert.Throws<AgentException>(() => Read(Encoding.UTF8.GetBytes(new string('x', length) + "\n")));

    private SharedSecret Read(byte[] content)
    {
        File.WriteAllBytes(_folder["secret"], content);
        return SharedSecret.Read(_folder["secret"]);
    }
}
