using System.Collections;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Scale;

public sealed class ReportStateTests
{
    /// <summary>Only these may reach the portal late.</summary>
    private static readonly string[] Counters =
    [
        "Sequence", "At", "UptimeMs", "Counters", "LoopLateness", "Membership.LeaseRemainingMs", "Membership.PromisesMs",
        "Peers.LastHeardMs", "Peers.Missed", "Peers.Paths.LastHeardMs", "Peers.Paths.RoundTripMs", "Peers.Paths.JitterMs",
        "Peers.Paths.LossPercent", "Peers.Paths.Received", "Addresses.GateRemainingMs", "Table.Services.Statistics",
        "Table.Services.ReadAt", "Table.Services.Destinations.ActiveConnections", "Table.Services.Destinations.InactiveConnections",
        "Table.Services.Destinations.PersistentConnections", "Table.Services.Destinations.Statistics", "Checks.At", "Checks.DurationMs",
        "Checks.FailuresInARow", "Pings.RoundTripMs", "Observations.AnsweredAt", "Resources.At", "FenceDevices.At",
        "Peers.LastWord", // never sent
    ];

    [Fact]
    public void Every_field_is_state_unless_it_is_a_known_counter()
    {
        List<string> fields = [];
        var report = Full(changed: "", fields);
        Assert.True(ReportState.Same(report, Full(changed: "", [])), "ReportState does not know a new list or part of NodeReport");
        Assert.Equal(
            fields.Where(f => Counters.Any(c => f == c || f.StartsWith(c + ".", StringComparison.Ordinal))),
            fields.Where(f => ReportState.Same(report, Full(f, []))),
            StringComparer.Ordinal);
    }

    [Fact]
    public void Connections_of_a_draining_server_and_checks_while_a_node_is_lost_are_state()
    {
        var (full, drained) = (Full("", []), new DestinationReport { Remote = "r", Forward = "Masq", Weight = 0 });
        var service = full.Table.Services[0];
        NodeReport Draining(uint connections) => full with
        {
            Table = new() { Services = [service with { Destinations = [drained with { ActiveConnections = connections }] }] },
        };
        NodeReport Lost(string changed) => Full(changed, []) with { Peers = [new() { Node = "b", Up = false }] };

        Assert.False(ReportState.Same(Draining(1), Draining(0)));
        Assert.False(ReportState.Same(Lost(""), Lost("Checks.At")));
        Assert.True(ReportState.Same(Lost(""), Lost("Checks.DurationMs")));
    }

    [Fact]
    public void An_agent_reports_everything_until_it_is_given_a_pace_and_a_change_always()
    {
        var pacer = new ReportPacer();
        string Turns(int from, int count, bool standby = false) => string.Concat(Enumerable.Range(from, count)
            .Select(second => pacer.Next(TestAgent.Report("a", second, standby), TimeSpan.FromSeconds(second)) switch
            {
                ReportTurn.Report => 'R',
                ReportTurn.Alive => 'a',
                _ => '-',
            }));

        Assert.Equal("RRR", Turns(0, 3));
        pacer.Follow(new(AliveMs: 2_000, CountersMs: 10_000));
        Assert.Equal("-a-a-a-a-R-a", Turns(3, 12));
        Assert.Equal("R-a", Turns(15, 3, standby: true));
        pacer.Follow(ReportPace.EverySecond);
        Assert.Equal("RR", Turns(18, 2, standby: true));
    }

    /// <summary>A report with every field set and one entry in every list.</summary>
    /// <param name="changed">The field that gets another value.</param>
    private static NodeReport Full(string changed, List<string> fields)
    {
        return (NodeReport)Make(typeof(NodeReport), "");

        object Make(Type type, string path)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (type.IsValueType || type == typeof(string))
            {
                fields.Add(path);
                return Value(type, path == changed ? 2 : 1);
            }

            if (type.GenericTypeArguments is [var item])
            {
                var list = Array.CreateInstance(item, 1);
                list.SetValue(Make(item, path), 0);
                return list;
            }

            if (type.GenericTypeArguments is [_, var value] types)
            {
                var dictionary = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(types))!;
                dictionary["key"] = Make(value, path);
                return dictionary;
            }

            var record = RuntimeHelpers.GetUninitializedObject(type);
            foreach (var property in type.GetProperties().Where(p => p.CanWrite && !p.Name.StartsWith("Keyed", StringComparison.Ordinal)))
                property.SetValue(record, Make(property.PropertyType, $"{path}.{property.Name}".TrimStart('.')));
            return record;
        }
    }

    private static object Value(Type type, int number) =>
        type.IsEnum ? Enum.ToObject(type, number)
        : type == typeof(bool) ? number == 1
        : type == typeof(DateTimeOffset) ? Pictures.Now.AddSeconds(number)
        : Convert.ChangeType(number, type, System.Globalization.CultureInfo.InvariantCulture);
}
