using System.Diagnostics;

namespace ClusterPortal.Tests.Support;

/// <summary>Pauses in which no machine fails. Each returns when the network works again, and leaves the client's cable alone.</summary>
public static class NetworkPauses
{
    /// <summary>The switch drops the frames of every host.</summary>
    public static void Silence(this TestNetwork network, double seconds)
    {
        KeepFor(seconds, () => network.Isolate(network.Hosts));
        network.Rejoin(network.Hosts);
    }

    public static void SilenceHost(this TestNetwork network, int host, double seconds)
    {
        KeepFor(seconds, () => network.Isolate(host));
        network.Rejoin(host);
    }

    /// <summary>One host returns later than the others.</summary>
    public static void SilenceWithLatecomer(this TestNetwork network, double seconds, int latecomer, double lateSeconds)
    {
        KeepFor(seconds, () => network.Isolate(network.Hosts));
        KeepFor(lateSeconds, () => network.Rejoin(network.Hosts.Except([latecomer])));
        network.Rejoin(latecomer);
    }

    /// <summary>The switch takes the ports of every host down.</summary>
    public static void LoseCarriers(this TestNetwork network, double seconds)
    {
        KeepFor(seconds, () => SetPorts(network, "down"));
        SetPorts(network, "up");
    }

    /// <summary>The ports go down, and forward only some time after their carriers have returned.</summary>
    public static void RebootSwitch(this TestNetwork network, double darkSeconds, double silentSeconds)
    {
        network.Isolate(network.Hosts);
        KeepFor(darkSeconds, () => SetPorts(network, "down"));
        KeepFor(silentSeconds, () => SetPorts(network, "up"));
        network.Rejoin(network.Hosts);
    }

    private static void SetPorts(TestNetwork network, string state) =>
        Tool.Ip(network.Switch, from host in network.Hosts from card in Enumerable.Range(0, 2) select $"link set n{host}e{card} {state}");

    /// <summary>The time includes the change's own, because the next change takes about as long to act.</summary>
    private static void KeepFor(double seconds, Action change)
    {
        var clock = Stopwatch.StartNew();
        change();
        Thread.Sleep(TimeSpan.FromSeconds(Math.Max(0, seconds - clock.Elapsed.TotalSeconds)));
    }
}
