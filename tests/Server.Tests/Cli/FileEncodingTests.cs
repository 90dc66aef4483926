using System.Text;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.PortalCommands;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Cli;

public sealed class FileEncodingTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("utf-8", "{ \"name\": \"web\", \"description\": \"café\" }")]
    [InlineData("utf-16", "name: web\r\ndescription: café\r\n")]
    [InlineData("latin1", "# café\nname: web # café\n")]
    public void A_topology_from_any_editor_is_read(string encoding, string text)
    {
        File.WriteAllText(_file, text, Encoding.GetEncoding(encoding));

        var file = TopologyFile.Read(_file);

        Assert.Equal("web", file.Name);
        Assert.Empty(ResolvedTopology.WithPlaceholders(file).Problems);
    }

    [Theory]
    [InlineData("{\n\t\"description\": \"hunter2 # é\" }")]
    [InlineData("# café\ndescription: 'hunter2 # é'\n")]
    public void A_value_in_another_encoding_is_named_by_its_line(string text)
    {
        File.WriteAllText(_file, text, Encoding.Latin1);

        AssertRefusesSecondLine(() => TopologyFile.Read(_file));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void A_secret_has_neither_the_mark_nor_the_line_end(string encoding)
    {
        File.WriteAllText(_file, "hunter2 é\r\n", Encoding.GetEncoding(encoding));

        Assert.Equal("hunter2 é", LocalFiles.ReadValue(_file, limit: 100));
    }

    [Fact]
    public void A_secret_in_another_encoding_is_refused()
    {
        File.WriteAllText(_file, "hunter2\n# é", Encoding.Latin1);
        AssertRefusesSecondLine(() => LocalFiles.ReadValue(_file, limit: 100));

        File.WriteAllBytes(_file, Encoding.Unicode.GetBytes("hunter2"));
        var refusal = Assert.Throws<CliException>(() => LocalFiles.ReadValue(_file, limit: 100));
        Assert.Contains("iconv", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hunter2 hunter2 \n")]
    [InlineData("hunter2 hunter2\n  \n")]
    [InlineData("hunter2 hunter2\nfor the portal\n")]
    public void A_password_that_nobody_would_type_is_refused(string text)
    {
        File.WriteAllText(_file, text);

        var refusal = Assert.Throws<CliException>(() => UserCommands.ReadPassword(_file));
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("hunter2 \n")]
    [InlineData("\thunter2")]
    [InlineData("\nhunter2\n")]
    public void A_secret_with_blanks_around_it_is_refused(string text)
    {
        File.WriteAllText(_file, text);

        var refusal = Assert.Throws<CliException>(() => SecretSources.Read(new("", SecretReference.FromFile, _file), "web.yaml"));
        Assert.StartsWith($"{_file} has blanks around its secret.", refusal.Message, StringComparison.Ordinal);
    }

    private void AssertRefusesSecondLine(Func<object> read)
    {
        var refusal = Assert.Throws<CliException>(read);
        Assert.Equal(ExitCode.Invalid, refusal.Code);
        Assert.Matches($"^{_file}, line 2: .*iconv", refusal.Message);
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }
}
