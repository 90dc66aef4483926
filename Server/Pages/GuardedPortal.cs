using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Security.Claims;
using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components.Authorization;

namespace ClusterPortal.Server.Pages;

/// <summary>
/// Stands between the pages and <see cref="Portal"/>, so that no call can forget the limit to clusters. A call with a parameter named
/// <c>cluster</c> runs with the user's role in that cluster. Any other needs a role for the whole portal, unless it is marked
/// <see cref="FiltersClusters"/>.
/// </summary>
[SuppressMessage("Design", "MA0053", Justification = "DispatchProxy derives from it")]
[SuppressMessage("Usage", "BL0013", Justification = "each call reads the state anew")]
public class GuardedPortal : DispatchProxy
{
    /// <summary>No cluster has this name, so each call answers as it does for a cluster that does not exist.</summary>
    private const string Hidden = "";

    private static readonly Dictionary<MethodInfo, (int Cluster, bool Filters)> Calls = ReadCalls();

    private Portal _portal = null!;
    private AuthenticationStateProvider _authentication = null!;

    public static IPortal Over(Portal portal, AuthenticationStateProvider authentication)
    {
        var proxy = Create<IPortal, GuardedPortal>();
        var guard = (GuardedPortal)proxy;
        (guard._portal, guard._authentication) = (portal, authentication);
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        ArgumentNullException.ThrowIfNull(targetMethod);
        ArgumentNullException.ThrowIfNull(args);
        var user = CurrentUser();
        var (index, filters) = Calls[targetMethod];
        var cluster = index < 0 ? null : (string?)args[index] ?? Hidden;
        var actor = Actor.Of(user) ?? new Actor("", Rights.NoRole);
        actor = cluster is not null ? actor.In(cluster) : filters ? actor.InAnyCluster() : actor;
        var portal = _portal.For(actor, cluster, targetMethod.Name);
        var before = AuditOrigin.Current;
        AuditOrigin.Current = new(actor.Name, Sessions.AddressOf(user) ?? before?.Address, Callers.TokenIdOf(user));
        try
        {
            if (!actor.Has(Roles.Viewer) && cluster is not null)
                args[index] = Hidden;
            else if (!actor.Has(Roles.Viewer) && !filters)
                return Refuse(portal, targetMethod);
            return targetMethod.Invoke(portal, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
        }
        finally
        {
            AuditOrigin.Current = before;
        }
    }

    /// <summary>The framework sets the state before it renders a page.</summary>
    [SuppressMessage("Usage", "MA0045", Justification = "the task is complete")]
    private ClaimsPrincipal CurrentUser() =>
        _authentication.GetAuthenticationStateAsync() is { IsCompletedSuccessfully: true } state ? state.Result.User : new();

    private static object? Refuse(Portal portal, MethodInfo call)
    {
        var result = call.ReturnType.GenericTypeArguments is [{ IsGenericType: true } only] ? only : null;
        var refusal = result?.GetGenericTypeDefinition() switch
        {
            { } type when type == typeof(Answer<>) => nameof(Portal.RefuseAsync),
            { } type when type == typeof(IReadOnlyList<>) => nameof(Portal.NothingAsync),
            _ => throw new UnauthorizedAccessException($"{call.Name} needs a role for all clusters."),
        };
        return typeof(Portal).GetMethod(refusal)!.MakeGenericMethod(result!.GenericTypeArguments).Invoke(portal, parameters: null);
    }

    private static Dictionary<MethodInfo, (int Cluster, bool Filters)> ReadCalls()
    {
        var map = typeof(Portal).GetInterfaceMap(typeof(IPortal));
        return map.InterfaceMethods.Zip(map.TargetMethods).ToDictionary(
            call => call.First,
            call =>
                (Array.FindIndex(call.First.GetParameters(), p => p.Name == "cluster"), call.Second.IsDefined(typeof(FiltersClusters))));
    }
}
