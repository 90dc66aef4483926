using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Opens in place of a form whose part somebody has removed since the page was drawn.</summary>
public sealed class GoneForm(IStringLocalizer words) : ChangeForm(words, [])
{
    public override string Title => L.Say("Task_Gone");

    public override IEnumerable<Question> Questions() => [];

    public override JsonObject ApplyTo(JsonObject document) => throw new KeyNotFoundException("The part has been removed.");
}
