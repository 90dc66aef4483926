using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// The VIPs that both halves of a split hold. Each announcement would take the clients from the other half and break their connections,
/// so none is sent until that half falls silent. Used by the thread of <see cref="DuplicateWatch"/>.
/// </summary>
/// <param name="aloneIn">The topology while <see cref="PeerContact.IsLost"/> holds; otherwise null.</param>
internal sealed class SharedVips(AddressKeeper keeper, Claimants claimants, AddresslessOwner addressless, Func<ClusterTopology?> aloneIn)
{
    private readonly Dictionary<InterfaceAddress, Claimant> _shared = [];
    private volatile IReadOnlyList<(IPAddress, Claimant)> _claims = [];

    public bool IsAlone => aloneIn() is not null;

    /// <value>Readable from any thread.</value>
    public IReadOnlyList<(IPAddress Vip, Claimant By)> Claims => _claims;

    /// <summary>Takes the answers of one link, and returns the addresses that are left to defend against strangers.</summary>
    public List<InterfaceAddress> Take(List<InterfaceAddress> asked, ILookup<IPAddress, PhysicalAddress> answers)
    {
        if (aloneIn() is not { } topology)
            return asked;
        var (link, silent) = (asked[0].Interface, asked.FindAll(vip => !Note(vip, answers, topology)));
        keeper.StopAnnouncing([.. asked.Except(silent)]);
        if (silent.Exists(_shared.ContainsKey))
        {
            // Again, because a lost frame must not move the clients; and all of them, because a death concerns all.
            var all = _shared.Keys.Where(vip => vip.Interface == link).ToList();
            var again = claimants.Ask(link, all.ConvertAll(vip => vip.Address));
            Reclaim(all.FindAll(vip => !Note(vip, again, topology)));
        }

        return asked.FindAll(vip => !_shared.ContainsKey(vip));
    }

    public void EndRound()
    {
        var isAlone = IsAlone;
        Reclaim([.. _shared.Keys.Where(vip => !isAlone || !keeper.Serves(vip))]);
        _claims = [.. _shared.Select(vip => (vip.Key.Address, vip.Value))];
        addressless.Take(_shared, aloneIn());
    }

    private bool Note(InterfaceAddress vip, ILookup<IPAddress, PhysicalAddress> answers, ClusterTopology topology)
    {
        if (!answers.Contains(vip.Address)
            || claimants.Among([.. answers[vip.Address]], vip, topology) is not { Kind: >= ClaimantKind.Unknown } peer)
            return false;
        _shared[vip] = peer;
        return true;
    }

    private void Reclaim(List<InterfaceAddress> vips)
    {
        vips.ForEach(vip => _shared.Remove(vip));
        if (vips.Count > 0)
            keeper.Announce(vips);
    }
}
