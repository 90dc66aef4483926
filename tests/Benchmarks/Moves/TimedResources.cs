using System.Globalization;

namespace ClusterPortal.Benchmarks.Moves;

/// <summary>Three resources of one OCF agent, whose every call takes a set time and is recorded.</summary>
internal sealed class TimedResources
{
    public const string Provider = "bench";
    public const string Type = "Timed";

    /// <summary>So long that no periodic monitor falls into most moves.</summary>
    public const int MonitorSeconds = 60;

    public static readonly string[] Names = ["first", "second", "third"];

    public TimedResources(string ocfRoot)
    {
        OcfRoot = ocfRoot;
        var provider = Directory.CreateDirectory($"{ocfRoot}/resource.d/{Provider}").FullName;
        File.WriteAllText(Log, "");
        SetCallTime(milliseconds: 0);
        ExecutableFile.Write($"{provider}/{Type}", $"""
            #!/bin/bash
            [ "$1" != meta-data ] || exec echo '<resource-agent name="{Type}"><version>1.1</version><parameters/></resource-agent>'
            LC_ALL=C
            began=$EPOCHREALTIME node=$OCF_RESKEY_CRM_meta_on_node code=0
            state={ocfRoot}/$node-$OCF_RESOURCE_INSTANCE
            sleep "$(<{ocfRoot}/seconds)"
            case $1 in
              start) echo running >"$state" ;;
              stop) : >"$state" ;;
              monitor) [ -s "$state" ] || code=7 ;;
            esac
            echo "$node $1 $OCF_RESOURCE_INSTANCE $began $EPOCHREALTIME" >>{Log}
            exit $code
            """);
    }

    public string OcfRoot { get; }

    private string Log => OcfRoot + "/calls";

    public void SetCallTime(int milliseconds) =>
        File.WriteAllText(OcfRoot + "/seconds", (milliseconds / 1e3).ToString(CultureInfo.InvariantCulture));

    /// <summary>Until the node has started all three and checked each, as both cluster managers do.</summary>
    public void WaitUntilOn(string node) => Wait.Until(
        () => Names.All(name => ReadCalls().Where(call => call.Node == node && call.Resource == name)
            .SkipWhile(call => call.Verb != "start").Any(call => call.Verb == "monitor")),
        () => $"the resources do not start on {node}:\n{File.ReadAllText(Log)}", pauseMs: 200);

    /// <summary>The downtime from the beginning of the first stop to the end of the last start, and the calls within it.</summary>
    public (double Milliseconds, int Calls) Measure(Action<string> moveTo, string node)
    {
        File.WriteAllText(Log, "");
        moveTo(node);
        WaitUntilOn(node);
        var calls = ReadCalls();
        var from = calls.First(call => call.Verb == "stop").Began;
        var until = calls.Last(call => call.Verb == "start").Ended;
        return ((until - from) * 1e3, calls.Count(call => call.Began >= from && call.Ended <= until));
    }

    private List<Call> ReadCalls() =>
    [
        .. File.ReadLines(Log).Select(line => line.Split(' ')).Select(words => new Call(words[0], words[1], words[2],
            double.Parse(words[3], CultureInfo.InvariantCulture), double.Parse(words[4], CultureInfo.InvariantCulture))),
    ];

    private sealed record Call(string Node, string Verb, string Resource, double Began, double Ended);
}
