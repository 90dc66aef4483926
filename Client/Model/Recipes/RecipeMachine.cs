namespace ClusterPortal.Client.Model.Recipes;

/// <summary>One row of a recipe's table of machines.</summary>
public sealed class RecipeMachine(MachineRole role)
{
    public MachineRole Role { get; set; } = role;

    /// <summary>As in <c>uname -n</c>.</summary>
    public string Name { get; set => field = value.Trim(); } = "";

    public string Address { get; set => field = value.Trim(); } = "";

    /// <summary>On the second heartbeat path; empty without one.</summary>
    public string SecondAddress { get; set => field = value.Trim(); } = "";

    /// <summary>The address of its IPMI controller, for recipes that fence.</summary>
    public string Bmc { get; set => field = value.Trim(); } = "";

    public bool IsHost => Role is MachineRole.Host or MachineRole.HostAndServer;

    public bool IsServer => Role is MachineRole.Server or MachineRole.HostAndServer;

    public bool Blank => Name.Length + Address.Length == 0;

    public bool Complete => Name.Length > 0 && Address.Length > 0;
}
