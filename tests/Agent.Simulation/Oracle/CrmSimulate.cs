using System.Diagnostics;
using System.Xml.Linq;

namespace ClusterPortal.Agent.Simulation.Oracle;

/// <summary>Asks Pacemaker's own scheduler, which works on files and needs no cluster.</summary>
internal static class CrmSimulate
{
    public const string Program = "/usr/sbin/crm_simulate";

    private const int MostTransitions = 5;

    public static Behaviour Run(DrawnCluster drawn)
    {
        var folder = Directory.CreateTempSubdirectory("cp-oracle-").FullName;
        try
        {
            var (behaviour, cib) = (new Behaviour(), Path.Combine(folder, "cib.xml"));
            drawn.Cib.Save(cib);
            behaviour.Placements.Add(Settle(folder, [.. drawn.Nodes.SelectMany(node => new[] { "--node-up", node })], behaviour.Order));
            foreach (var standby in (string[])["on", "off"])
            {
                var state = XElement.Load(cib);
                var attributes = state.Descendants("node").First(n => (string?)n.Attribute("uname") == drawn.Standby).Elements().First();
                attributes.Elements().Where(pair => (string?)pair.Attribute("id") is "standby").Remove();
                attributes.Add(new XElement("nvpair", new XAttribute("id", "standby"),
                    new XAttribute("name", "standby"), new XAttribute("value", standby)));
                state.Save(cib);
                behaviour.Placements.Add(Settle(folder, [], []));
            }

            return behaviour;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Runs transitions until one changes nothing.</summary>
    private static HashSet<(string, string)> Settle(string folder, string[] events, HashSet<(string, string)> order)
    {
        HashSet<(string, string)> placement = [];
        for (var transition = 0; transition < MostTransitions; transition++)
        {
            var status = Transition(folder, transition == 0 ? events : []);
            placement = [.. status.Descendants("revised_cluster_status").Descendants("resource").SelectMany(Roles)];
            var graph = XElement.Load(Path.Combine(folder, "graph.xml"));
            if (!graph.Descendants("rsc_op").Any(op => (string?)op.Attribute("operation") is not "monitor"))
                break;
            if (transition == 0)
                order.UnionWith(Order(graph));
        }

        return placement;
    }

    private static IEnumerable<(string, string)> Roles(XElement resource)
    {
        var id = ((string)resource.Attribute("id")!).Split(':')[0];
        foreach (var node in resource.Elements("node").Select(n => (string)n.Attribute("name")!))
        {
            yield return (id, node);
            if ((string?)resource.Attribute("role") is "Promoted" or "Master")
                yield return (id + Behaviour.Primary, node);
        }
    }

    private static XElement Transition(string folder, string[] events)
    {
        string[] arguments =
            ["--xml-file", "cib.xml", "--simulate", "--save-output", "cib.xml", "--save-graph", "graph.xml", "--output-as=xml"];
        using var process = Process.Start(new ProcessStartInfo(Program, [.. arguments, .. events])
        {
            WorkingDirectory = folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TMPDIR"] = folder },
        })!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        if (!output.Contains("<revised_cluster_status", StringComparison.Ordinal))
            throw new InvalidDataException($"crm_simulate ended with {process.ExitCode}: {errors.GetAwaiter().GetResult()}");
        return XElement.Parse(output);
    }

    /// <summary>Pairs of resources of which every start of the second waits for a start of the first.</summary>
    private static IEnumerable<(string, string)> Order(XElement graph)
    {
        var actions = graph.Elements("synapse")
            .Select(s => (Action: s.Element("action_set")!.Elements().First(), Inputs: s.Descendants("trigger")))
            .ToDictionary(s => (int)s.Action.Attribute("id")!, s =>
            (Starts: Started(s.Action), Inputs: s.Inputs.Select(t => (int)t.Elements().First().Attribute("id")!).ToList()));
        foreach (var starts in actions.Where(a => a.Value.Starts is not null)
            .GroupBy(a => a.Value.Starts!, a => a.Key, StringComparer.Ordinal))
        {
            var each = starts.Select(start =>
            {
                var (seen, open) = (new HashSet<int>(), new Stack<int>([start]));
                while (open.TryPop(out var id))
                    actions[id].Inputs.Where(actions.ContainsKey).Where(seen.Add).ToList().ForEach(open.Push);
                return seen.Select(id => actions[id].Starts).OfType<string>();
            });
            foreach (var first in each.Aggregate((a, b) => a.Intersect(b, StringComparer.Ordinal)).Where(first => first != starts.Key))
                yield return (first, starts.Key);
        }
    }

    private static string? Started(XElement action) => (action.Name.LocalName, (string?)action.Attribute("operation")) switch
    {
        ("rsc_op", "start") => (string?)action.Element("primitive")!.Attribute("id"),
        ("rsc_op", "promote") => (string?)action.Element("primitive")!.Attribute("id") + Behaviour.Primary,
        _ => null,
    };
}
