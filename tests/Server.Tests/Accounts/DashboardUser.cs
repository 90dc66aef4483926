using System.Security.Claims;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Accounts;

/// <summary>The portal as the pages of a user with this role see it.</summary>
internal sealed class DashboardUser : IAsyncDisposable
{
    private readonly AsyncServiceScope _scope;

    public DashboardUser(PortalFixture portal, string role, string[]? clusters = null)
    {
        _scope = portal.Services.CreateAsyncScope();
        var user = new ClaimsIdentity(Actor.ClaimsOf(Guid.NewGuid(), Name, new(role, clusters)), "test");
        var state = (IHostEnvironmentAuthenticationStateProvider)_scope.ServiceProvider.GetRequiredService<AuthenticationStateProvider>();
        state.SetAuthenticationState(Task.FromResult(new AuthenticationState(new(user))));
    }

    public string Name { get; } = Samples.Name();

    public IPortal Pages => _scope.ServiceProvider.GetRequiredService<IPortal>();

    public ValueTask DisposeAsync() => _scope.DisposeAsync();
}
