namespace ClusterPortal.Machines.Tests.Services;

/// <summary>The machines of docs/guides/pair.md before ClusterPortal: lb1 and lb2 with HAProxy, and a third for the witness.</summary>
internal sealed class ProxyHosts : IDisposable
{
    public const string Vip = "192.0.2.100", SecondVip = "192.0.2.101", Outside = "192.0.2.254";
    public const int Lb1 = 1, Witness = 3;

    private const string Failed = "failed";

    public MachineLab Lab { get; } = new(3, kernels: 0, MachineLab.ServicePackages);

    public static string NameOf(int guest) => guest == Witness ? "witness" : $"lb{guest}";

    public void Prepare()
    {
        Tool.Ip(Lab.Name, $"address add {Outside}/24 dev eth0");
        Parallel.ForEach(Lab.Guests, guest => Lab.Run(guest, $"""
            echo {NameOf(guest)} >/etc/hostname; hostname -F /etc/hostname
            printf '192.0.2.11 lb1\n192.0.2.12 lb2\n192.0.2.13 witness\n' >>/etc/hosts
            sed -i s/10.77.0./192.0.2.1/ /etc/network/interfaces.d/eth0
            ip -4 address flush dev eth0; ip address add 192.0.2.1{guest}/24 dev eth0
            rm /etc/apt/sources.list /etc/init.d/haproxy
            printf 'frontend web\n bind :80\n no log\n monitor-uri /health\n' >>/etc/haproxy/haproxy.cfg
            echo ' http-request return content-type text/plain string {NameOf(guest)}' >>/etc/haproxy/haproxy.cfg
            [ {guest} = {Witness} ] || systemctl enable --quiet --now haproxy
            """));
    }

    /// <summary>The node that serves this address now, if any.</summary>
    public string? Ask(string address)
    {
        using var inside = new NamespaceThread(Lab.Name);
        return inside.Run(() => Client.Get(address, "/", patienceMs: 2_000));
    }

    /// <summary>Until each of the first guests hears the others, and knows of no problem.</summary>
    public void WaitUntilWhole(int nodes)
    {
        foreach (var guest in Lab.Guests.Take(nodes))
        {
            var status = "";
            Wait.Until(() => (status = Lab.Try(guest, "clusterportal-agent status --details") ?? "")
                .Contains($"{nodes} of {nodes} votes")
                && !status.Contains("\nproblem "), () => $"{NameOf(guest)} says:\n{status}", pauseMs: 1_000);
        }
    }

    /// <summary>Requires that one node answers every request before, during and after the work.</summary>
    /// <returns>The figures, as a sentence.</returns>
    public string WithoutFailedRequest(Action work)
    {
        using var client = new Client(Lab.Name, () => Client.Get(Vip, "/", patienceMs: 5_000) ?? Failed, pauseMs: 50);
        Lab.Until(() => client.Answers.Count >= 10, "the client does not ask");
        work();
        var asked = client.Answers.Count;
        Lab.Until(() => client.Answers.Count >= asked + 100, "the client does not ask");
        var figures = $"{client.Answers.Count(answer => answer == Failed)} of {client.Answers.Count} requests failed, "
            + $"and the longest wait was {client.LongestGap.TotalSeconds:F2} s";
        Assert.True(client.Turns is [not Failed], $"{figures}: {string.Join(' ', client.Turns)}\n{Lab.Describe()}");
        return figures;
    }

    public void Dispose() => Lab.Dispose();
}
