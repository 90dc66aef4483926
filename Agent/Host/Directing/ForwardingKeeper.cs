using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What keeping the plan found.</summary>
/// <param name="Drift">What others had changed and was put right.</param>
/// <param name="Trouble">What cannot be had, and what that means.</param>
public sealed record ForwardingFindings(IReadOnlyList<Sentence> Drift, IReadOnlyList<Sentence> Trouble);

/// <summary>
/// Sets what the plan names, keeps it so, and gives back what was there before once the plan no longer names it. A virtual address goes to such
/// a device only while the kernel is known to keep silent about it, and leaves when that cannot be had. For one thread.
/// </summary>
/// <param name="table">The director's table, if that may be a simulated one. The kernel's by default.</param>
public sealed class ForwardingKeeper(IKernel kernel, DirectorMemory memory, IIpvs? table = null)
{
    private const string ArpIgnore = "net/ipv4/conf/all/arp_ignore";

    private readonly List<Sentence> _drift = [];
    private readonly List<Sentence> _trouble = [];
    private readonly DefaultRoutes _gateways = new(kernel.Routes, memory);
    private readonly IIpvs _ipvs = table ?? kernel.Ipvs;
    private IReadOnlyList<string> _dormant = [];
    private bool _ftpHelperFailed;

    internal SysctlFiles Configured { get; init; } = new();

    private DirectorNotes Changes => memory.Notes;

    /// <exception cref="IOException">The disk refuses to remember what was there; then nothing more is changed.</exception>
    public ForwardingFindings Keep(ForwardingPlan plan)
    {
        plan = RouterAdvertisements.KeepIn(plan, kernel, Changes);
        _drift.Clear();
        _trouble.Clear();
        var there = kernel.Addresses.List().Select(Word).ToHashSet(StringComparer.Ordinal);
        foreach (var gone in Changes.Addresses.Except(plan.Silent.Select(Word), StringComparer.Ordinal).ToList())
            Try(() => Remove(gone));
        foreach (var gone in Changes.Tunnels.Where(t => !plan.Tunnels.Contains(t)).ToList())
            Try(() => CloseTunnel(gone));
        foreach (var gone in Changes.Settings.Keys.Except(plan.Settings.Keys.Concat(plan.Defaults), StringComparer.Ordinal).ToList())
            Try(() => Restore(gone));
        foreach (var gone in Changes.Gateways.Keys.Except(plan.Gateways.Select(g => g.ToString()), StringComparer.Ordinal).ToList())
            Try(() => _gateways.Restore(IPAddress.Parse(gone)));
        foreach (var end in plan.Tunnels)
            Try(() => OpenTunnel(end));
        foreach (var device in _dormant.Union(plan.Dormant, StringComparer.Ordinal))
            Try(() => kernel.Links.SetDormant(device, plan.Dormant.Contains(device, StringComparer.Ordinal)));
        _dormant = plan.Dormant;
        foreach (var (name, value) in plan.Settings.OrderBy(setting => setting.Key == ForwardingPlan.Ipv6Forwarding)) // after accept_ra
            Try(() => Set(name, value));
        foreach (var name in plan.Defaults)
            Try(() => SwitchOn(name));
        foreach (var address in plan.Silent)
            Try(() => KeepAddress(address, there.Contains(Word(address))));
        foreach (var gateway in plan.Gateways)
            Try(() => _drift.AddRange(_gateways.Keep(gateway)));
        Try(() => _drift.AddRange(new TimeoutKeeper(_ipvs, memory).Keep(plan.Timeouts)));
        KeepFtpHelper(plan.NeedsFtpHelper);
        return new ForwardingFindings([.. _drift], [.. _trouble]);
    }

    /// <summary>The helper is never unloaded, because open connections use it. After a failure, modprobe is left to the user.</summary>
    private void KeepFtpHelper(bool needed)
    {
        if (!needed || !_ipvs.Available || _ipvs.HasFtpHelper)
        {
            _ftpHelperFailed = false;
            return;
        }

        if (!_ftpHelperFailed)
            _ipvs.LoadFtpHelper();
        _ftpHelperFailed = !_ipvs.HasFtpHelper;
        if (_ftpHelperFailed)
            _trouble.Add(IpvsSupport.NoFtpHelper);
    }

    private static string Word(InterfaceAddress address) => $"{address.Address} {address.Interface}";

    private void Set(string name, string value)
    {
        var now = kernel.Settings.Read(name);
        if (now is null)
        {
            _trouble.Add($"{name} cannot be read");
            return;
        }

        var known = !Changes.Settings.TryAdd(name, now);
        if (!known)
            memory.Write();
        if (now == value)
            return;
        kernel.Settings.Write(name, value);
        if (known)
            _drift.Add($"{name} is {now}, expected {value}");
    }

    /// <summary>Never repaired: a later change is the administrator's choice. A kernel without ip_vs does not have the setting.</summary>
    private void SwitchOn(string name)
    {
        if (Changes.Settings.ContainsKey(name) || kernel.Settings.Read(name) is not { } before || Configured.Find(name) == "0")
            return;
        if (before == "0")
            kernel.Settings.Write(name, "1");
        Changes.Settings[name] = before;
        memory.Write();
    }

    private void Restore(string name)
    {
        var now = kernel.Settings.Read(name); // null: its interface is gone
        if (ForwardingPlan.ExpirySettings.Contains(name, StringComparer.Ordinal) ? now == "1" : now is not null)
            kernel.Settings.Write(name, Changes.Settings[name]);
        Changes.Settings.Remove(name);
        memory.Write();
    }

    private void KeepAddress(InterfaceAddress address, bool there)
    {
        // An IPv6 address is answered for on its own interface alone; IPv4 needs to be told.
        if (address.Address.AddressFamily is AddressFamily.InterNetwork && kernel.Settings.Read(ArpIgnore) is not ("1" or "2"))
        {
            _trouble.Add($"{address.Address} is not on {address.Interface}, "
                + $"since {ArpIgnore} cannot be set and the node would answer ARP for it");
            if (there && Changes.Addresses.Contains(Word(address)))
                Remove(Word(address));
            return;
        }

        // One that somebody's own script put there is not ours, and stays when we go.
        if (there)
            return;
        var known = !Changes.Addresses.Add(Word(address));
        if (!known)
            memory.Write();
        if (address.Interface == BgpRouting.AcceptDevice)
            SilentVips.KeepDevice(kernel);
        var setting = new AddressSetting(address, Lifetime: null) { NoPrefixRoute = address.Interface == BgpRouting.AcceptDevice };
        if (kernel.Addresses.SetAll([setting]) is [{ } refusal])
            throw refusal;
        if (known)
            _drift.Add($"{address.Address} is missing on {address.Interface}");
    }

    private void Remove(string word)
    {
        if (word.Split(' ') is [var address, var device] && IPAddress.TryParse(address, out var parsed))
            kernel.Addresses.Remove(SilentVips.On(device, parsed));
        Changes.Addresses.Remove(word);
        memory.Write();
    }

    private void OpenTunnel(TunnelEnd end)
    {
        if (kernel.Tunnels.IsOpen(end))
            return;
        var known = Changes.Tunnels.Contains(end);
        if (!known)
        {
            Changes.Tunnels.Add(end);
            memory.Write();
        }

        kernel.Tunnels.Open(end);
        if (known)
            _drift.Add($"{end.Device} is closed");
    }

    private void CloseTunnel(TunnelEnd end)
    {
        kernel.Tunnels.Close(end);
        Changes.Tunnels.Remove(end);
        memory.Write();
    }

    private void Try(Action change)
    {
        try
        {
            change();
        }
        catch (KernelException e)
        {
            _trouble.Add(e.Said);
        }
    }
}
