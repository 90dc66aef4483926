using System.Reflection;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using ClusterPortal.Shared.Topology.Effects;

namespace ClusterPortal.Shared.Tests.Topology;

/// <summary>A field has an effect, or a warning.</summary>
public class FieldEffectTests
{
    private static readonly VirtualService Http = Samples.Service;
    private static readonly Group Vip = Samples.Pair.Groups[0];

    [Fact]
    public void Every_field_has_an_entry_and_every_entry_a_field()
    {
        AssertComplete(typeof(VirtualService), FieldEffects.Service);
        AssertComplete(typeof(RealServer), FieldEffects.Server);
        AssertComplete(typeof(HealthCheck), FieldEffects.Check);
        AssertComplete(typeof(DirectorResource), FieldEffects.Director);
    }

    /// <summary>A check that is always on reads nothing but its type and the maintenance directory.</summary>
    [Fact]
    public void Every_field_of_a_check_that_never_runs_gets_a_warning()
    {
        foreach (var field in Fields(typeof(HealthCheck)).Where(field => field.Name is not ("Type" or "MaintenanceFolder")))
        {
            var check = new HealthCheck { Type = CheckType.On };
            field.SetValue(check, SomeValue(field.PropertyType));
            var warned = Warnings(With(Http with { Check = check })).Select(warning => warning.Pointer);
            Assert.Contains("/virtualServices/0/check/" + NameOf(field), warned);
        }
    }

    [Theory]
    [InlineData("{type: connect, service: http, request: /health, statuses: '200'}", "service request statuses", "with type: negotiate.")]
    [InlineData("{type: connect, request: /health}", "request", "type: negotiate; service: http, https")]
    [InlineData("{type: negotiate, service: http, request: /, receive: ok, login: a, password: b, method: GET}", "", "")]
    [InlineData("{type: negotiate, service: http, password: b}", "password", "with login")]
    [InlineData("{type: negotiate, service: mysql, request: select 1, receive: '1', database: d}", "receive", "with service: http")]
    [InlineData("{type: negotiate, service: ftp, receive: ok}", "receive", "with request")]
    [InlineData("{type: negotiate, service: smtp, request: x}", "request", "with service: http")]
    [InlineData("{type: ping, port: 80}", "port", "connect (TCP)")]
    [InlineData("{type: connect, command: [/bin/true]}", "command", "type: command")]
    public void A_check_is_told_what_its_fields_need(string yaml, string fields, string advice)
    {
        var document = $"name: web\nvirtualServices: [{{ name: http, check: {yaml} }}]";
        var check = CanonicalJson.Parse(Yaml.ToJson(document)).Topology!.VirtualServices[0].Check;
        var warnings = Warnings(With(Http with { Check = check }));
        Assert.Equal(fields, string.Join(' ', warnings.Select(warning => warning.Pointer.Split('/')[^1])));
        Assert.All(warnings, warning => Assert.Contains(advice, warning.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Different_weights_get_a_warning_under_the_schedulers_that_ignore_them()
    {
        Assert.Equal(["rr", "lc", "dh"], SchedulersThatWarn(Weighted(1, 5, 0), "/realServers/1/weight"));
        Assert.Empty(SchedulersThatWarn(Weighted(100, 100, 0), "/weight"));
    }

    [Theory]
    [InlineData(100, "wrr sh sed mh")]
    [InlineData(10, "wrr sh sed mh")]
    [InlineData(9, "wrr sed")]
    [InlineData(1, "wrr sed")]
    public void Slow_start_gets_a_warning_unless_weights_can_slow_a_server_down(int weight, string suitable)
    {
        var warned = SchedulersThatWarn(Weighted(100, weight, 0) with { SlowStartSeconds = 30 }, "/slowStartSeconds");

        Assert.Equal(suitable.Split(' '), IpvsSchedulers.Names.Except(warned, StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("rr", "Remove it, or use wrr.")]
    [InlineData("wlc", "Use wrr.")]
    [InlineData("mh", "Use weights such as 100.")]
    public void A_slow_start_that_cannot_work_is_accepted_with_advice(string scheduler, string advice)
    {
        var topology = With(Weighted(1, 1) with { Scheduler = scheduler, SlowStartSeconds = 30 });

        Assert.False(TopologyRules.Forbid(TopologyRules.Check(topology)));
        Assert.EndsWith(advice, Assert.Single(Warnings(topology)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ForwardingMethod.Gate, IpvsProtocol.Tcp, true)]
    [InlineData(ForwardingMethod.Ipip, IpvsProtocol.Tcp, true)]
    [InlineData(ForwardingMethod.Masq, IpvsProtocol.Tcp, false)]
    [InlineData(ForwardingMethod.Gate, IpvsProtocol.Udp, false)]
    public void Conntrack_gets_a_warning_if_any_group_has_one_way_connections(ForwardingMethod method, IpvsProtocol protocol, bool warns)
    {
        var nat = new Group
        {
            Name = "nat",
            Resources = [new IpResource { Name = "ip", Address = "192.168.2.9" }, new DirectorResource { Name = "d", Conntrack = true }],
        };
        var masqueraded = Forwarded(ForwardingMethod.Masq) with { Name = "nat", Group = "nat", Address = "192.168.2.9" };
        var other = Forwarded(method) with { Protocol = protocol };
        var topology = Samples.Pair with { Groups = [Vip, nat], VirtualServices = [other, masqueraded] };
        Assert.Equal(warns ? ["conntrack-one-way /groups/1/resources/1/conntrack"] : [],
            Warnings(topology).Select(warning => $"{warning.Code} {warning.Pointer}"));
    }

    [Fact]
    public void Every_command_that_is_written_as_one_string_gets_a_warning_and_no_error()
    {
        string[] one = ["/usr/bin/killall -0 haproxy"];
        var check = new HealthCheck { Type = CheckType.Command, Command = one };
        var group = Vip with
        {
            Resources = [(IpResource)Vip.Resources[0] with { Attach = one }, Vip.Resources[1],
                new CommandResource { Name = "c", Start = one, Stop = one, Monitor = one }],
            Conditions = [new ScriptCondition { Name = "s", Command = one }],
            Notify = [new NotifyHook { On = NotifyEvent.Start, Command = one }],
        };
        var service = Http with { Check = check, ClientCheck = check, FallbackCommand = one };
        var problems = TopologyRules.Check(With(service) with { Groups = [group] });
        Assert.False(TopologyRules.Forbid(problems));
        Assert.Equal(9, problems.Count(problem => problem.Code == "command-form"));
    }

    [Fact]
    public void A_service_without_a_group_belongs_to_the_one_with_its_vip_unless_a_director_names_it()
    {
        var topology = With(Http with { Group = null });
        Assert.Empty(TopologyRules.Check(topology));
        Assert.Equal("vip", IpvsCompiler.Holders(topology)["http"].Name);

        var other = new Group { Name = "other", Resources = [new DirectorResource { Name = "d", VirtualServices = ["http"] }] };
        Assert.Empty(IpvsCompiler.ServicesOf(topology with { Groups = [Vip, other] }, Vip));
        Assert.Empty(IpvsCompiler.Holders(With(Http with { Group = null, Address = "192.168.2.9" })));
    }

    private static void AssertComplete<T>(Type part, FieldTable<T> table)
    {
        var conditional = table.Rows.Select(row => row.Field).ToList();
        var listed = table.Always.Concat(conditional).ToHashSet(StringComparer.Ordinal);
        var paths = Paths(part).ToList();
        Assert.Empty(paths.Except(listed, StringComparer.Ordinal));
        Assert.Empty(listed.Except(paths.Concat(Fields(part).Select(NameOf)), StringComparer.Ordinal));
        Assert.Empty(table.Always.Intersect(conditional, StringComparer.Ordinal));
    }

    /// <summary>A nested record counts with each of its fields, unless it has a table of its own.</summary>
    private static IEnumerable<string> Paths(Type part) => Fields(part).SelectMany(field =>
        field.PropertyType is { IsClass: true } type && type.Assembly == part.Assembly && type != typeof(HealthCheck)
            ? Paths(type).Select(inner => $"{NameOf(field)}/{inner}")
            : [NameOf(field)]);

    private static IEnumerable<PropertyInfo> Fields(Type part) =>
        part.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly).Where(field => field.CanWrite);

    private static string NameOf(PropertyInfo field) => JsonNamingPolicy.CamelCase.ConvertName(field.Name);

    private static object SomeValue(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var plain when plain == typeof(int) => 7,
        var plain when plain == typeof(bool) => true,
        var plain when plain == typeof(string) => "x",
        var plain when plain == typeof(CheckTransport) => CheckTransport.Udp,
        _ => (string[])["/bin/true"],
    };

    private static IEnumerable<string> SchedulersThatWarn(VirtualService service, string pointerEnd) => IpvsSchedulers.Names.Where(name =>
        Warnings(With(service with { Scheduler = name })).Exists(one => one.Pointer.EndsWith(pointerEnd, StringComparison.Ordinal)));

    private static VirtualService Weighted(params int[] weights) =>
        Http with { RealServers = [.. weights.Select((weight, i) => new RealServer { Address = $"192.168.2.{i + 1}", Weight = weight })] };

    private static VirtualService Forwarded(ForwardingMethod method) =>
        Http with { RealServers = [new RealServer { Address = "192.168.2.1", Forwarding = method }] };

    private static ClusterTopology With(VirtualService service) => Samples.Pair with { VirtualServices = [service] };

    private static List<ValidationProblem> Warnings(ClusterTopology topology) =>
        [.. TopologyRules.Check(topology).Where(problem => problem.Severity == "warning")];
}
