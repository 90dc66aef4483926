using AngleSharp.Dom;
using Bunit;
using ClusterPortal.Client.Components;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Tests.Editing;

/// <summary>Opens a dialog by its button, on a valid topology, and fills it in.</summary>
public abstract class DialogCircuit : Circuit
{
    protected static readonly ClusterTopology Start = Samples.Topology() with
    {
        Nodes =
        [
            .. Samples.Topology().Nodes.Select((node, i) => node with { Addresses = [new("eth0", $"192.168.2.25{i}")] }),
        ],
    };

    protected static readonly VirtualService Http = Start.VirtualServices[0];

    protected DialogCircuit() => Store(Start);

    protected IRenderedComponent<Revisions> Page { get; private set; } = null!;

    protected IElement Button => Page.Find("dialog button.apply");

    protected string Obstacle => Page.Find("#" + Button.GetAttribute("aria-describedby")).TextContent;

    protected IEnumerable<string?> Invalid => Page.FindAll("[aria-invalid]").Select(input => input.GetAttribute("name"));

    protected void Store(ClusterTopology topology) =>
        Portal.Document = new TopologyDocument(CanonicalJson.WriteIndented(topology), "\"12\"", 12);

    protected void Store(VirtualService service) => Store(Start with { VirtualServices = [service] });

    protected IRenderedComponent<T> Draw<T>(Action<ComponentParameterCollectionBuilder<T>>? parameters = null)
        where T : IComponent
    {
        Page = Render<Revisions>(p => p.Add(page => page.Cluster, "web-pair"));
        return Render<CascadingValue<ClusterPage>>(p => p.Add(c => c.Value, Page.Instance).AddChildContent(parameters)).FindComponent<T>();
    }

    /// <summary>Also checks what holds for every dialog: it opens without red and without a missing text, and says what it needs.</summary>
    protected void Open<T>(Action<ComponentParameterCollectionBuilder<T>>? parameters = null)
        where T : IComponent
    {
        Assert.Single(Draw(parameters).FindAll("button")).Click();
        AssertCalm();
        Assert.True(Button.HasAttribute("disabled"));
        Assert.Matches("^(Fill in|Nothing has been changed)", Obstacle);
    }

    protected void AssertCalm()
    {
        Assert.Empty(Page.FindAll("dialog [aria-invalid], dialog .bad"));
        Assert.DoesNotMatch(@"[A-Z]\w+_\w|masq|negotiate", Page.Find("dialog.task").TextContent);
    }

    protected void Edit(TopologyPart part) => Open<PartButtons>(p => p.Add(b => b.Part, part).Add(b => b.Only, PartVerb.Edit));

    protected IElement Field(string name) => Page.Find($"dialog [name='{name}']");

    protected void Answer(string name, string text) => Field(name).Change(text);

    /// <summary>Presses the button, and returns the topology that the portal got.</summary>
    protected ClusterTopology Apply()
    {
        Assert.True(Obstacle.Length == 0, Obstacle + string.Concat(Page.FindAll("dialog [role=alert]").Select(e => e.TextContent)));
        Button.Click();
        Assert.Empty(Page.FindAll("dialog.task"));
        var call = Portal.Calls[^1];
        Assert.StartsWith("apply", call, StringComparison.Ordinal);
        var sent = CanonicalJson.Read(call[call.IndexOf('{', StringComparison.Ordinal)..]);
        Assert.DoesNotContain(TopologyRules.Check(sent), problem => problem.Severity == "error" || problem.Code == "not-directed");
        return sent;
    }

    protected void AssertApplies(ClusterTopology expected) => Assert.Equal(CanonicalJson.Write(expected), CanonicalJson.Write(Apply()));

    protected void AssertApplies(VirtualService expected) => AssertApplies(Start with { VirtualServices = [expected] });
}
