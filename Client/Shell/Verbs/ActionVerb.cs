using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>An operator's action as a command: its name, help and arguments.</summary>
internal sealed record ActionVerb(string Kind, string Description, params ActionVerb.Field[] Fields)
{
    public static readonly Field Node = new("node", "node", "The node.");
    private static readonly Field Own = Node.OptionalOnNode("The node. Default: this one.");
    private static readonly Field Machine = Node.OptionalOnNode("A node, or a real server by its name or address. Default: this node.");
    private static readonly Field Target = Node with { Member = "target" };
    private static readonly Field Group = new("group", "group", "The group.");
    private static readonly Field Service = new("service", "service", "The virtual service. Default: the only one.", IsOptional: true);
    private static readonly Field Server =
        new("realServer", "server", "The real server: its name, node, address or ADDRESS:PORT.", IsOptional: true);

    public static IReadOnlyList<ActionVerb> All { get; } =
    [
        new(OperationKind.OutOfService, "Drain a node or real server in all services, move its groups, and wait until it can be "
            + "switched off. A portal also silences its alerts. If a service would stop, nothing changes without --allow stop.", Machine),
        new(OperationKind.InService, "Return a node or real server to service, and wait until it works again.", Machine),
        new(OperationKind.Standby, "Move a node's groups away, and wait until they serve elsewhere. The node keeps its vote, and its "
            + "traffic as a real server. If a service would stop, nothing changes without --allow stop.", Own),
        new(OperationKind.Online, "End a node's standby.", Own),
        new(OperationKind.Maintenance, "Put a node in maintenance: nothing on it is started, stopped or moved.", Own),
        new(OperationKind.EndMaintenance, "End a node's maintenance.", Own),
        new(OperationKind.Move, "Move a group to a node, and pin it there until release. A move to the preferred node leaves no pin.",
            Group, Target.Optional("The target node. Without one, it is the same as release.")),
        new(OperationKind.Release, "End the pin of an earlier move, so that preferences and weights place the group again.", Group),
        new(OperationKind.Restart, "Stop and start a group where it runs.",
            Group.OptionalOnNode("The group. Without one, this node's agent restarts without downtime, also to use a new binary.")),
        new(OperationKind.Cleanup, "Clear a group's fail count, and retry a stop that failed.",
            Group, Node.Optional("Only on this node. Default: wherever it failed or is blocked.")),
        new(OperationKind.Drain, "Send a real server no new connections, and wait until its last one has closed, "
            + "or the service's drainSeconds have passed.", Service, Server),
        new(OperationKind.Undrain, "End a real server's drain, and wait until it gets connections.", Service, Server),
        new(OperationKind.Fence, "Fence a node with its fence device.", Target),
        new(OperationKind.ConfirmFenced, "Confirm that a node is powered off, and wait until that takes effect. "
            + "If it is not off, shared data can be corrupted.", Target),
        new(OperationKind.RunCheck, "Run a service's health checks now.",
            Service, Server.Optional("Only this real server."),
            new Field("node", "--node", "Check from this node. Default: from every director.")),
        new(OperationKind.SelfTest, "Let the active director send a request through IPVS to each real server, and diagnose any failure.",
            Service.Optional("The virtual service. Default: the only one; on a node, all whose VIP is there.")),
        new(OperationKind.CheckTakeOver, "Run the preflight of a take-over, and change nothing."),
        new(OperationKind.TakeOver, "Disable keepalived, heartbeat, ldirectord or Pacemaker, and adopt what it runs."),
        new(OperationKind.HandBack, "Return the cluster to the software that a take-over disabled."),
    ];

    public static ActionVerb RotateKeys { get; } = new(OperationKind.RotateKeys,
        "Replace the heartbeat key, node by node. Without a portal, see \"Change the join secret\" in the manual's security.md.");

    /// <value>It concerns this node unless it names another.</value>
    public bool IsForNode => Fields is [{ Member: "node" }];

    public static bool MakesRevision(string kind) =>
        kind is OperationKind.Maintenance or OperationKind.EndMaintenance or OperationKind.Drain or OperationKind.Undrain
            or OperationKind.OutOfService or OperationKind.InService;

    public Command Build()
    {
        var command = new Command(Kind, Description);
        Array.ForEach([.. Options()], command.Add);
        foreach (var one in Fields)
        {
            if (one.Name.StartsWith('-'))
                command.Add(new Option<string?>(one.Name) { Description = one.Description });
            else
                command.Add(one.AsArgument());
        }

        return command;
    }

    public OperationRequest RequestOf(ParseResult parsed)
    {
        var request = new OperationRequest(Kind, Given("node"), Given("group"), Given("target"), Given("service"), Given("realServer"));
        if (Kind is not (OperationKind.Drain or OperationKind.Undrain) || request.RealServer is not null)
            return request;

        // The parser gives a single argument to the first field, but the service is the one that may be left out.
        var server = request.Service
            ?? throw new CliException(ExitCode.Usage, $"Name the real server: clusterportal {Kind} [SERVICE] SERVER");
        return request with { Service = null, RealServer = server };

        string? Given(string member) => Array.Find(Fields, f => f.Member == member) is { } one ? parsed.GetValue<string?>(one.Name) : null;
    }

    private List<Option> Options()
    {
        List<Option> options = [Flags.Reason, Flags.NoWait, Flags.Timeout];
        if (OperationRequest.HasPlan(Kind))
            options.AddRange(Flags.DryRun, Flags.Yes, Flags.Allow, Flags.AllWarnings);
        if (Kind == OperationKind.TakeOver)
            options.Add(Flags.DryRun);
        if (Kind is OperationKind.TakeOver or OperationKind.CheckTakeOver)
            options.AddRange(Flags.Allow, Flags.Yes);
        if (MakesRevision(Kind))
            options.Add(Flags.Without);
        if (Kind == OperationKind.Online)
            options.Add(Flags.Force);
        return options;
    }

    /// <param name="Member">In the request's body.</param>
    /// <param name="Name">On the command line; with two dashes it is an option.</param>
    internal sealed record Field(string Member, string Name, string Description, bool IsOptional = false)
    {
        /// <value>Only a node knows its default.</value>
        public bool IsNeededByPortal { get; private init; }

        public Field Optional(string description) => this with { Description = description, IsOptional = true };

        public Field OptionalOnNode(string description) => Optional(description) with { IsNeededByPortal = true };

        public string? ValueIn(OperationRequest request) => Member switch
        {
            "node" => request.Node,
            "group" => request.Group,
            "target" => request.Target,
            "service" => request.Service,
            _ => request.RealServer,
        };

        public Argument<string?> AsArgument() =>
            new(Name) { Description = Description, Arity = IsOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne };
    }
}
