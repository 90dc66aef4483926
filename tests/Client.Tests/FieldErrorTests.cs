using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests;

public sealed class FieldErrorTests : Circuit
{
    [Fact]
    public void Access_warns_of_a_misspelt_cluster_and_marks_a_refused_password()
    {
        var page = Render<Access>();
        page.Find("input[name=clusters]").Input("web-pair, web-piar");
        Assert.StartsWith("No such cluster: web-piar.", page.Find("[role=status]").TextContent);
        Portal.Refusal = new PortalError("invalid", "", [new("/password", "bad-password", "Too short.")]);
        page.Find("[aria-labelledby=users] input").Input("kim");
        page.Find("[aria-labelledby=users] .fields button").Click();
        AssertOnlyInvalid(page, "Password");
    }

    private static void AssertOnlyInvalid<T>(IRenderedComponent<T> form, string label) where T : IComponent
    {
        var field = Assert.Single(form.FindAll("[aria-invalid]")).Closest("div.field")!;
        Assert.StartsWith(label, field.TextContent.TrimStart());
        Assert.DoesNotMatch(@"^$|Line \d|/\d+/", field.QuerySelector(".field-error")!.TextContent);
    }
}
