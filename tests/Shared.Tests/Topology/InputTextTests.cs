using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public sealed class InputTextTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_byte_order_mark_names_the_encoding_and_is_dropped(string name)
    {
        var encoding = Encoding.GetEncoding(name);

        Assert.Equal("name: 主\n", InputText.Read([.. encoding.GetPreamble(), .. encoding.GetBytes("name: 主\n")]));
    }

    [Fact]
    public void Other_bytes_are_found_after_a_mark_too() =>
        Assert.Equal(3, InputText.FirstUndecodableLine(InputText.Read([.. "\uFEFFa\r\nb\rc"u8, 0xE9])));

    [Fact]
    public void The_replacement_character_of_a_stored_topology_is_valid() =>
        Assert.Null(UndecodableYaml.FirstLine(InputText.Read([.. "description: a\uFFFD\n"u8])));

    [Theory]
    [InlineData("# café\nname: c # café\nnodes: [] # é", null)]
    [InlineData("# café\nname: c\ndescription: café\n", 3)]
    [InlineData("# café\nname: c\ndescription: \"a # é\" # é\n", 3)]
    [InlineData("name: c\ndescription: a#é\n", 2)]
    [InlineData("# é\r\ndescription: |\r\n  a\r\n  # é\r\n", 4)]
    [InlineData("name: c\nnodes: [{ name: \"é\\\" }]\n", 2)]
    public void Only_the_comments_of_YAML_may_have_other_bytes(string yaml, int? line) =>
        Assert.Equal(line, UndecodableYaml.FirstLine(InputText.Read(Encoding.Latin1.GetBytes(yaml))));
}
