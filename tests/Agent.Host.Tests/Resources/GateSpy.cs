using System.Reflection;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Forwards every call to a kernel, and shows the plans that its VIP filter is given, or denies that it has one.</summary>
public class GateSpy : DispatchProxy
{
    private object _target = null!;
    private Action<GatePlan>? _installed;

    public static IKernel On(IKernel kernel, Action<GatePlan> installed) => Wrap(kernel, installed);

    public static IKernel WithoutFilter(IKernel kernel) => Wrap(kernel, installed: null);

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        ArgumentNullException.ThrowIfNull(targetMethod);
        if (_installed is null && targetMethod.Name == "get_" + nameof(IGate.Supported))
            return false;
        if (args is [GatePlan plan])
            _installed?.Invoke(plan);
        var result = targetMethod.Invoke(_target, args);
        return result is IGate gate ? Wrap(gate, _installed) : result;
    }

    private static T Wrap<T>(T target, Action<GatePlan>? installed)
        where T : class
    {
        var proxy = Create<T, GateSpy>();
        var spy = (GateSpy)(object)proxy;
        (spy._target, spy._installed) = (target, installed);
        return proxy;
    }
}
