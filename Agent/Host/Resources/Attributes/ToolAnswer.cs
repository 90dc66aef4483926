namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>How a call of a Pacemaker tool ends. The exit codes are Pacemaker's.</summary>
internal sealed record ToolAnswer(int ExitCode, string Output = "", string Error = "")
{
    public static readonly ToolAnswer Done = new(0);

    public static readonly ToolAnswer NoQuorum = new(102, Error: "No quorum confirms the attributes.");

    /// <value>The call, if an operator has to know that it was refused.</value>
    public string? Refused { get; init; }

    public static ToolAnswer Line(string text) => new(0, text + "\n");

    public static ToolAnswer NotFound(string what) => new(105, Error: $"There is no {what}.");

    public static ToolAnswer Unsupported(string call) => new(3, Error: $"ClusterPortal does not support {call}.") { Refused = call };
}
