using System.Xml.Linq;
using Xunit.Abstractions;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>A setting that changes what Pacemaker's scheduler does must change the topology, a warning or a question.</summary>
[Trait("Suite", "extended")]
public class CibMutationTests(ITestOutputHelper output)
{
    private const string A = """<primitive id="a"/>""";
    private const string B = """<primitive id="b"/>""";
    private const string C = """<primitive id="c"/>""";
    private const string Group = $"""<group id="g">{A}{B}</group>""";
    private const string Clones = $"""<clone id="as">{A}</clone><clone id="bs">{B}</clone>""";
    private const string Promotable = $"""<clone id="as"><meta_attributes><nvpair name="promotable" value="true"/></meta_attributes>"""
        + A + "</clone>";

    private const string Sets = """<resource_set><resource_ref id="a"/><resource_ref id="b"/></resource_set>"""
        + """<resource_set><resource_ref id="c"/></resource_set>""";

    private const string Prefers = """<rsc_location rsc="a" node="n1" score="50"/>""";

    /// <summary>A cold start; and after it a lost node, a failed monitor, and lost quorum.</summary>
    private const string Events = """
        crm_simulate -x cib -S -q true -u n1 -u n2 -u n3 -G start -O running
        crm_simulate -x running -R -f n1 -G node
        crm_simulate -x running -R -i a_monitor_10000@n1=1 -G monitor
        crm_simulate -x running -R -q false -G quorum
        """;

    /// <summary>Each with the tags of the elements that are changed.</summary>
    private static readonly Dictionary<string, (string Resources, string Constraints, string Tags)> Inputs = new(StringComparer.Ordinal)
    {
        ["location"] = (A, Prefers, "rsc_location"),
        ["rule"] = (A, """<rsc_location rsc="a"><rule score="5"><expression attribute="rack" operation="eq" value="1"/></rule>"""
            + "</rsc_location>", "rsc_location rule expression"),
        ["primitive"] = (A, Prefers, "primitive op"),
        ["cluster"] = (A, Prefers, "crm_config node rsc_defaults op_defaults"),
        ["group"] = (Group, Prefers, "group"),
        ["order"] = (Group + C, Prefers + """<rsc_order first="g" then="c"/>""", "rsc_order"),
        ["colocation"] = (Group + C, Prefers + """<rsc_colocation rsc="c" with-rsc="g" score="INFINITY"/>""", "rsc_colocation"),
        ["order set"] = (A + B + C, $"{Prefers}<rsc_order>{Sets}</rsc_order>", "rsc_order resource_set"),
        ["colocation set"] = (A + B + C, $"""{Prefers}<rsc_colocation score="INFINITY">{Sets}</rsc_colocation>""", "resource_set"),
        ["clones"] = (Clones, """<rsc_order first="as" then="bs"/>""", "clone rsc_order"),
        ["promotable"] = (Promotable + B, """
            <rsc_location rsc="as" node="n1" score="50" role="Promoted"/>
            <rsc_colocation rsc="b" with-rsc="as" with-rsc-role="Promoted" score="INFINITY"/>
            <rsc_order first="as" first-action="promote" then="b" then-action="start"/>
            """, "clone rsc_location rsc_colocation rsc_order"),
    };

    public static TheoryData<string> Names => [.. Inputs.Keys];

    [Fact]
    public Task No_attribute_of_a_location_is_lost() => No_setting_is_lost("location");

    [Theory]
    [Trait("Suite", "soak")]
    [MemberData(nameof(Names))]
    public async Task No_setting_is_lost(string input)
    {
        var (resources, constraints, tags) = Inputs[input];
        var cib = CibMutants.Cib(resources, constraints);
        var (imported, scheduled) = (Import(cib), await ScheduleAsync(cib));
        Assert.NotEmpty(imported.Topology.Groups);
        Assert.NotEmpty(scheduled!);
        var mutants = CibMutants.Of(cib, e => tags.Split(' ').Contains(e.Name.LocalName, StringComparer.Ordinal)).ToList();
        var (lost, compared) = (new List<string>(), 0);
        foreach (var (change, mutant) in mutants.Where(m => Import(m.Cib).Result == imported.Result))
        {
            if (await ScheduleAsync(mutant) is not { } actions)
                continue;
            compared++;
            actions.SymmetricExceptWith(scheduled!);
            if (actions.Count > 0)
                lost.Add($"{change}: {string.Join("; ", actions.Take(3).Select(a => (scheduled!.Contains(a) ? "-" : "+") + a))}");
        }

        output.WriteLine($"{input}: {mutants.Count} mutants, {compared} valid ones with the same import, {lost.Count} lost");
        Assert.True(lost.Count == 0, string.Join('\n', lost));
        // An import that warned about every change would pass as well.
        Assert.InRange(compared, 1, mutants.Count - 1);
    }

    private static PacemakerImport Import(XElement cib) => PacemakerImport.File("cib.xml", cib.ToString());

    /// <summary>The actions after each event, and which waits for which. Null if Pacemaker refuses the CIB.</summary>
    private static async Task<HashSet<string>?> ScheduleAsync(XElement cib)
    {
        using var shell = new ScratchShell();
        shell["cib"] = cib.ToString();
        return !await shell.RunAsync(Events) ? null :
            [.. ((string[])["start", "node", "monitor", "quorum"]).SelectMany(e => Actions(shell[e]).Select(action => $"{e}: {action}"))];
    }

    private static IEnumerable<string> Actions(string graph)
    {
        static int Id(XElement holder) => (int)holder.Elements().First().Attribute("id")!;
        var synapses = XElement.Parse(graph).Elements("synapse").ToDictionary(s => Id(s.Element("action_set")!));
        foreach (var synapse in synapses.Values.Where(s => Describe(s) is not null))
        {
            yield return Describe(synapse)!;
            var earlier = new HashSet<XElement>();
            for (var open = new Stack<XElement>([synapse]); open.TryPop(out var at);)
            {
                at.Descendants("trigger").Select(t => synapses.GetValueOrDefault(Id(t))).OfType<XElement>().Where(earlier.Add).ToList()
                    .ForEach(open.Push);
            }

            foreach (var action in earlier.Select(Describe).OfType<string>())
                yield return $"{action} before {Describe(synapse)}";
        }
    }

    /// <summary>Null for what changes no service: probes, Pacemaker's bookkeeping, and where it monitors the fence device.</summary>
    private static string? Describe(XElement synapse)
    {
        var action = synapse.Element("action_set")!.Elements().First();
        string? Meta(string name) => (string?)action.Element("attributes")?.Attribute("CRM_meta_" + name);
        var (operation, node, resource) =
            (action.Attribute("operation")!.Value, action.Attribute("on_node")?.Value, action.Element("primitive")?.Attribute("id")?.Value);
        return operation is "stonith" ? $"{Meta("stonith_action")} {node}"
            : action.Name != "rsc_op" || resource is "power" || operation is "delete" || (operation, Meta("interval")) is ("monitor", null)
            ? null : $"{operation} {resource} on {node} ({Meta("interval")}/{Meta("timeout")})";
    }
}
