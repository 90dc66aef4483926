using System.Text.RegularExpressions;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>Deleting core.json skips the checks of <c>forget-state</c>, and has no effect beside a running agent.</summary>
public sealed class StateFileTests
{
    private const string Removal = @"(?:\b(?:delet\w+|remove|erase|rm)\b|删除)", SameSentence = "[^.|。]*";

    [Fact]
    public void No_page_or_message_says_to_delete_the_protocol_state()
    {
        var texts = ((string[])["Shared/Contracts", "Client/Text"])
            .SelectMany(folder => Directory.GetFiles(Path.Combine(ManualPage.Root, folder), "*.resx"))
            .Concat(Directory.GetFiles(Path.Combine(ManualPage.Root, "Agent/Host/Cli")))
            .Select(file => new ManualPage(file)).Concat(ManualPage.All);

        Assert.Empty(
            from page in texts
            from found in Regex.Matches(page.Text, $@"{Removal}{SameSentence}core\.json|core\.json{SameSentence}{Removal}",
                RegexOptions.IgnoreCase, Wait.Patience)
            select $"{page.Name}: {found.Value}");
    }
}
