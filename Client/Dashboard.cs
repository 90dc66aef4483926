using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Model.Manual;
using ClusterPortal.Client.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client;

/// <summary>What the dashboard needs of its host besides <see cref="IPortal"/>.</summary>
public static class Dashboard
{
    /// <summary>The languages, by their culture names; the first one is the fallback.</summary>
    public static readonly IReadOnlyList<string> Cultures = ["en", "zh-Hans"];

    public static IServiceCollection AddDashboard(this IServiceCollection services)
    {
        services.AddSingleton(typeof(IStringLocalizer<>), typeof(TextBook<>));
        services.TryAddSingleton(TimeProvider.System);
        services.AddSingleton<Uptimes>();
        return services.AddScoped<Pulse>().AddScoped<Drafts>();
    }

    /// <summary>The manual's pages are a component; their images need an endpoint.</summary>
    public static RouteHandlerBuilder MapManualImages(this IEndpointRouteBuilder app) =>
        app.MapGet($"/{ManualFiles.Root}/images/{{name}}", (string name) =>
            ManualFiles.Find("images/" + name) is { } file ? Results.Stream(ManualFiles.Open(file), "image/png") : Results.NotFound())
        .ExcludeFromDescription();
}
