using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace ClusterPortal.Client.Tests;

/// <summary>
/// Every field into which users type reports each key. Blazor's default waits for the change event, which a browser does not send
/// before a click on a dialog's button.
/// </summary>
public sealed partial class FieldBindingTests
{
    [Fact]
    public void No_typed_field_waits_for_the_change_event()
    {
        var fields = Directory.EnumerateFiles(ClientFolder(), "*.razor", SearchOption.AllDirectories)
            .SelectMany(file => Field().Matches(File.ReadAllText(file)).Select(field => (File: Path.GetFileName(file), Tag: field.Value)))
            .ToList();

        Assert.Contains(fields, field => field.File == "TextField.razor");
        Assert.All(fields, field => Assert.False(WaitsForChange(field.Tag), $"Bind it with @bind:event=\"oninput\" in {field.File}."));
    }

    [Theory]
    [InlineData("""<input @bind="_name" />""")]
    [InlineData("""<input type="number" @bind:get="Days" @bind:set="days => Set(days)" />""")]
    [InlineData("""<input type="@(secret ? "password" : "text")" value="@Text" @onchange="e => Set(e)" />""")]
    [InlineData("""<textarea @bind="_pasted"></textarea>""")]
    [InlineData("""<InputText @bind-Value="_name" />""")]
    public void Such_fields_are_found(string markup) => Assert.True(WaitsForChange(Assert.Single(Field().Matches(markup)).Value));

    private static bool WaitsForChange(string tag) =>
        Bound().IsMatch(tag) && !Chosen().IsMatch(tag) && !tag.Contains("@bind:event=\"oninput\"", StringComparison.Ordinal);

    private static string ClientFolder([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../Client"));

    [GeneratedRegex(@"<(input|textarea|InputText|InputTextArea|InputNumber)\s(=>|[^>])*>", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Field();

    [GeneratedRegex("@bind|@onchange", RegexOptions.None, 10_000)]
    private static partial Regex Bound();

    /// <summary>These send the change event at once, as a select does.</summary>
    [GeneratedRegex("type=\"(checkbox|radio|date|datetime-local)\"", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Chosen();
}
