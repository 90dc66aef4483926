using System.Text.Json.Nodes;
using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Tests.Fakes;

namespace ClusterPortal.Client.Tests.Editing;

public sealed class FormLayoutTests : Circuit
{
    [Fact]
    public void A_service_shows_a_few_fields_with_the_URL_of_its_check()
    {
        var service = JsonNode.Parse("""{ "check": { "type": "negotiate" }, "fallback": {} }""")!.AsObject();
        var form = Render<NewPartForm>(p => p
            .Add(f => f.Schema, TopologyPart.Service("http").Schema).Add(f => f.Holder, "virtualServices").Add(f => f.Value, service));
        var shown = form.FindAll("label > span").Where(label => label.Closest("details") is null).ToList();

        Assert.Contains(shown, label => label.TextContent == "URL path or request");
        Assert.InRange(shown.Count, 1, 11);
        Assert.Equal("Direct routing (DR)", form.Find("details option[value=gate]").TextContent);
    }
}
