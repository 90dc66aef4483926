using System.Text;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>A seeded sample of what "./portal soak fuzz" does with coverage guidance.</summary>
public class ImportMutationTests
{
    private static readonly string[] Pieces =
        ["\"", "{", "}", "\\\n", "::", "$(", "${", "=", "/", ":", "\n", " ", "0", "-1", "99999999999", "[", "<", "#", "中"];

    [Fact]
    public void Damaged_files_are_reported_without_a_crash()
    {
        var random = new Random(19);
        foreach (var seed in ImportLaws.Seeds(Path.Combine(Fixtures.Repository, "tests", "Shared.Tests", "Fixtures"))
            .Select(Encoding.UTF8.GetString))
        {
            for (var round = 0; round < 100; round++)
            {
                var text = seed;
                for (var changes = random.Next(1, 4); changes > 0; changes--)
                {
                    var at = random.Next(text.Length);
                    text = text.Remove(at, Math.Min(text.Length - at - 1, random.Next(3) * random.Next(9)))
                        .Insert(at, Pieces[random.Next(Pieces.Length)]);
                }
                var failure = Record.Exception(() => ImportLaws.Check(Encoding.UTF8.GetBytes(text)));
                Assert.True(failure is null, $"{failure}\n{text}");
            }
        }
    }
}
