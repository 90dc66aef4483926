using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Pages;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Does what the browser's side of a text box or of the YAML editor does.</summary>
public static class Typing
{
    /// <summary>Types the text, and leaves the box.</summary>
    public static void Enter(this AngleSharp.Dom.IElement box, string text)
    {
        box.Input(text);
        box.Change(text);
    }

    public static YamlEditor Editor(this IRenderedComponent<TopologyPage> page) => page.FindComponent<YamlEditor>().Instance;

    public static void Type(this IRenderedComponent<TopologyPage> page, string text) =>
        page.InvokeAsync(() => page.Editor().TypeAsync(text)).GetAwaiter().GetResult();
}
