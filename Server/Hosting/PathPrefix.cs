using ClusterPortal.Server.Install;

namespace ClusterPortal.Server.Hosting;

/// <summary>
/// Serves the portal under its path prefix. A request may come with the prefix or without it, because some proxies strip it and local
/// agents never had it. Handlers write paths as if there were no prefix; it is added to their redirects and cookies here.
/// </summary>
public static class PathPrefix
{
    public static void UsePathPrefix(this IApplicationBuilder app)
    {
        var prefix = app.ApplicationServices.GetRequiredService<PublicAddress>().PathBase;
        app.UseCookiePolicy(new CookiePolicyOptions
        {
            Secure = CookieSecurePolicy.SameAsRequest,
            OnAppendCookie = cookie => Confine(cookie.CookieOptions, prefix),
            OnDeleteCookie = cookie => Confine(cookie.CookieOptions, prefix),
        });
        if (prefix.Length == 0)
            return;
        app.Use((http, next) =>
        {
            if (http.Request.Path.StartsWithSegments(prefix, StringComparison.Ordinal, out var rest))
                http.Request.Path = rest.HasValue ? rest : "/";
            http.Request.PathBase = prefix;
            http.Response.OnStarting(() =>
            {
                if (http.Response.Headers.Location.ToString() is (['/'] or ['/', not '/', ..]) and var path)
                    http.Response.Headers.Location = prefix + path;
                return Task.CompletedTask;
            });
            return next(http);
        });
    }

    private static void Confine(CookieOptions cookie, string prefix)
    {
        if (prefix.Length > 0 && cookie.Path is null or "/")
            cookie.Path = prefix;
    }
}
