using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>Marks in a service's chart when its real servers failed their checks or were drained, and when that ended.</summary>
internal static class ServerMarks
{
    public static TrafficHistory AddTo(TrafficHistory history, ServiceRow service, IReadOnlyList<ClusterEvent> events)
    {
        var own = Checks(service, events).Concat(Drains(service, events)).Where(mark => mark.At >= history.From);
        return history with { Marks = [.. history.Marks.Concat(own).OrderBy(mark => mark.At)] };
    }

    /// <summary>Every director reports the same failure and recovery, so only the first of them is marked.</summary>
    private static IEnumerable<TrafficMark> Checks(ServiceRow service, IEnumerable<ClusterEvent> events)
    {
        var failing = new HashSet<string>(StringComparer.Ordinal);
        var checks = events.Where(e => e.Kind is EventKind.CheckFailed or EventKind.CheckRecovered);
        foreach (var check in checks.Where(e => e.Data.GetValueOrDefault("service") == service.Name).OrderBy(e => e.Order))
        {
            var server = check.Data.GetValueOrDefault("server", "");
            var isNews = check.Kind == EventKind.CheckFailed ? failing.Add(server) : failing.Remove(server);
            if (isNews)
                yield return new(check.At, check.Kind, service.TitleOf(server));
        }
    }

    private static IEnumerable<TrafficMark> Drains(ServiceRow service, IEnumerable<ClusterEvent> events)
    {
        foreach (var action in events.Where(e => e.Kind == EventKind.OperatorAction))
        {
            var verb = action.Data.GetValueOrDefault("verb", "");
            var target = action.Data.GetValueOrDefault("target", "");
            if (verb is OperationKind.Drain or OperationKind.Undrain && target.Split('/') is [var name, var remote] && name == service.Name)
                yield return new(action.At, verb, service.TitleOf(remote));
            if (verb is OperationKind.OutOfService or OperationKind.InService && HasMachine(service, target))
                yield return new(action.At, verb, target);
        }
    }

    private static bool HasMachine(ServiceRow service, string name) =>
        service.Servers.Any(server => server.Name == name) || service.Declared?.RealServers.Any(server => server.Address == name) == true;
}
