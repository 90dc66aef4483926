using System.Text.Json.Nodes;
using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Tests.Fakes;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class OptionalFieldTests : Circuit
{
    [Theory]
    [InlineData("groups/resources", "trackCarrier", "false", "false")]
    [InlineData("groups/resources", "conntrack", "true", "true")]
    [InlineData("fenceDevices", "unfence", "false", "false")]
    [InlineData("groups", "takeover", "timeout", "\"timeout\"")]
    public void An_unset_field_shows_the_default_and_can_return_to_it(string list, string name, string choice, string json)
    {
        JsonNode? value = null;
        var input = Render<FieldInput>(p => p
            .Add(i => i.Field, FormSchema.Known(FormSchema.Entry(list.Split('/'))).First(field => field.Name == name))
            .Add(i => i.Pointer, "/" + name)
            .Add(i => i.Change, (_, chosen) => Task.FromResult(value = chosen)));
        Assert.Equal("Default", Shown());

        input.Find("select").Change(choice);
        Assert.Equal(json, value?.ToJsonString());
        input.Render(p => p.Add(i => i.Value, value));
        Assert.Equal(choice switch { "true" => "Yes", "false" => "No", _ => choice }, Shown());

        input.Find("select").Change("");
        Assert.Null(value);

        string Shown() => input.Find($"option[value='{input.Find("select").GetAttribute("value")}']").TextContent;
    }
}
