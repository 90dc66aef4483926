using System.Globalization;
using Bunit;
using ClusterPortal.Client.Model;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.AspNetCore.Components.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>A browser's circuit in one language, with a portal that is not there and a clock that stands still.</summary>
public abstract class Circuit : BunitContext
{
    // A deadline, not a measure of speed: bUnit's own second is missed on a busy machine.
    static Circuit() => DefaultWaitTimeout = TimeSpan.FromSeconds(30);

    protected Circuit()
    {
        Use("en");
        JSInterop.Mode = JSRuntimeMode.Loose;
        Services.AddSingleton<TimeProvider>(Clock);
        Services.AddDashboard();
        Services.AddSingleton<IPortal>(Portal);
        Services.AddScoped<AntiforgeryStateProvider, NoForgery>();
        SetRendererInfo(new RendererInfo("Server", isInteractive: true));
    }

    public FakePortal Portal { get; } = new();

    public FakeTimeProvider Clock { get; } = new(Samples.Now);

    protected static void Use(string culture) => CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo(culture);

    /// <summary>The page that the router finds for an address below the cluster's.</summary>
    protected IRenderedComponent<IComponent> Visit(string section = "map")
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo($"clusters/{Portal.Status.Cluster.Name}/{section}");
        RouteData? route = null;
        using var router = Render<Router>(p => p.Add(r => r.AppAssembly, typeof(App).Assembly).Add(r => r.Found, found =>
        {
            route ??= found;
            return "";
        }));
        return Render<RouteView>(p => p.Add(view => view.RouteData, route!));
    }

    private sealed class NoForgery : AntiforgeryStateProvider
    {
        public override AntiforgeryRequestToken? GetAntiforgeryToken() => new("token", "__RequestVerificationToken");
    }
}
