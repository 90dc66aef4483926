using System.Globalization;
using Bunit;
using ClusterPortal.Client.Model;
using Microsoft.AspNetCore.Components.Forms;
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
        SetRendererInfo(new Microsoft.AspNetCore.Components.RendererInfo("Server", isInteractive: true));
    }

    public FakePortal Portal { get; } = new();

    public FakeTimeProvider Clock { get; } = new(Samples.Now);

    protected static void Use(string culture) => CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.GetCultureInfo(culture);

    /// <summary>The cluster's page, by the address of one of its parts.</summary>
    protected IRenderedComponent<Pages.Map> Visit(string section = "map")
    {
        Services.GetRequiredService<Microsoft.AspNetCore.Components.NavigationManager>().NavigateTo("clusters/web-pair/" + section);
        return Render<Pages.Map>(p => p.Add(m => m.Cluster, "web-pair"));
    }

    private sealed class NoForgery : AntiforgeryStateProvider
    {
        public override AntiforgeryRequestToken? GetAntiforgeryToken() => new("token", "__RequestVerificationToken");
    }
}
