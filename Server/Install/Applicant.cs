using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Install;

/// <summary>What a machine says about itself before it enrols. That guards against a paste on the wrong one, and proves nothing.</summary>
/// <param name="Node">The option --node, or the host name without its domain.</param>
/// <param name="Host">The option --node, or the whole host name.</param>
public sealed record Applicant(string Node, string Host, IReadOnlyList<IPAddress> Addresses)
{
    /// <value>The identity that it has now. Empty if it has none, as are <see cref="Cluster"/> and <see cref="Member"/>.</value>
    public Guid Agent { get; init; }

    public string Cluster { get; init; } = "";

    /// <value>Its name in <see cref="Cluster"/>.</value>
    public string Member { get; init; } = "";

    /// <value>It is meant to take the place of another machine.</value>
    public bool Replaces { get; init; }

    /// <param name="form">From node.sh.</param>
    public static Applicant Of(IFormCollection form)
    {
        var addresses = Text("addresses").Split(' ').Select(Shared.Topology.Addresses.Parse).OfType<IPAddress>();
        return new(Text("node"), Text("host"), [.. addresses])
        {
            Agent = Guid.TryParse(Text("agent"), out var id) ? id : Guid.Empty,
            Cluster = Text("cluster"),
            Member = Text("member"),
            Replaces = Text("replace") == "yes",
        };

        string Text(string field) => form[field].ToString();
    }

    /// <summary>The nodes that this machine could be. Its name counts only for a node that declares no address.</summary>
    public IReadOnlyList<string> RecognisedIn(ClusterTopology topology)
    {
        var byAddress = ByAddressIn(topology);
        return byAddress.Count > 0 ? byAddress : [.. topology.Nodes.Where(IsNamesakeWithoutAddress).Select(node => node.Name)];
    }

    public IReadOnlyList<string> ByAddressIn(ClusterTopology topology)
    {
        return [.. topology.Nodes.Where(node => node.Addresses.Any(IsOwn)).Select(node => node.Name)];
    }

    private bool IsOwn(NodeAddress declared) => Shared.Topology.Addresses.Parse(declared.Address) is { } ip && Addresses.Contains(ip);

    private bool IsNamesakeWithoutAddress(Node node) =>
        node.Addresses.Count == 0 && new[] { Node, Host }.Contains(node.Name, StringComparer.OrdinalIgnoreCase);
}
