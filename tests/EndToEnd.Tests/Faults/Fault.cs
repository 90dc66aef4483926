namespace ClusterPortal.EndToEnd.Tests.Faults;

/// <summary>A verb of <c>./portal demo</c> on a node.</summary>
internal sealed record Fault(string Verb, string Node)
{
    public static readonly string[] Verbs = ["kill", "cut", "pause-agent", "kill-agent", "stop-web"];

    public bool LosesNode => Verb is "kill" or "cut" or "pause-agent";

    public bool LosesServer => Verb is "kill" or "cut" or "stop-web";

    /// <summary>Null: a killed agent comes back by itself.</summary>
    public string? Repair => Verb switch
    {
        "kill" => "start",
        "cut" => "plug",
        "pause-agent" => "resume-agent",
        "stop-web" => "start-web",
        _ => null,
    };
}
