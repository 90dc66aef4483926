namespace ClusterPortal.Server.Tests.Manual;

public sealed class PictureTests
{
    private static IEnumerable<string> Stored => Names(Directory.GetFiles(Path.Combine(ManualPage.Root, "docs/images")));

    [Fact]
    public void Every_picture_is_on_a_page() =>
        Assert.Equal(Stored, Names(ManualPage.All.SelectMany(page => page.Links).Select(link => link.File).Where(IsPicture)));

    [Fact]
    public void One_command_makes_every_picture()
    {
        var ofDemo = QuotedIn("tests/EndToEnd.Tests/Look/ManualPictures.cs");
        var copied = QuotedIn("build/look.sh").Where(path => path.StartsWith("$taken/", StringComparison.Ordinal));
        Assert.Equal(Stored, Names(ofDemo.Concat(copied)));
    }

    private static IEnumerable<string> QuotedIn(string file) => new ManualPage(file).Text.Split('"').Where(IsPicture);

    private static bool IsPicture(string name) => name.EndsWith(".png", StringComparison.Ordinal);

    private static IEnumerable<string> Names(IEnumerable<string> paths) =>
        paths.Select(path => Path.GetFileName(path)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
}
