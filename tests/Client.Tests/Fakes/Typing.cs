using Bunit;
using ClusterPortal.Client.Components.Editing;
using ClusterPortal.Client.Pages;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Does what the browser's side of the YAML editor does.</summary>
public static class Typing
{
    public static YamlEditor Editor(this IRenderedComponent<TopologyPage> page) => page.FindComponent<YamlEditor>().Instance;

    public static void Type(this IRenderedComponent<TopologyPage> page, string text) =>
        page.InvokeAsync(() => page.Editor().TypeAsync(text)).GetAwaiter().GetResult();
}
