namespace ClusterPortal.Agent.Host.Tests.Oracle;

/// <summary>What a fault hits. Adverts use eth0, some VIPs are on eth1, and eth2 is only ever tracked.</summary>
internal enum Part
{
    Eth0,
    Eth1,
    Eth2,
    Check,
    Power,
}

internal sealed record Step(int Host, Part Part, bool Works)
{
    public override string ToString() => $"{Part} of {AgentCluster.NameOf(Host)} {(Works ? "on" : "off")}";
}

/// <summary>The keepalived.conf of two hosts and a series of faults, all from one seed.</summary>
internal sealed class DrawnPair
{
    public const string CheckFile = "CHECK-FILE";

    private const int Faults = 6;

    private readonly Random _random;
    private readonly string[] _files = ["", ""];
    private readonly List<Part> _parts = [Part.Power, Part.Eth0];

    public DrawnPair(int seed)
    {
        _random = new Random(seed);
        var (count, synced) = Pick((1, false), (1, false), (2, false), (2, true), (2, true));
        Write(host => $"global_defs {{;router_id {AgentCluster.NameOf(host)};script_user root;}}");
        Write(_ => $"vrrp_script alive {{;script \"/usr/bin/test ! -e {CheckFile}\";interval 2;timeout 20;}}");
        var (priorities, tracking) = (Priorities(), Tracking());
        var trackedBySync = synced && OneIn(3);
        for (var i = 1; i <= count; i++)
        {
            Instance(i, priorities, trackedBySync ? "" : tracking);
            if (!synced || OneIn(6))
                priorities = Priorities();
            if (i < count && (!synced || OneIn(4)))
                tracking = Tracking();
        }

        var own = trackedBySync ? tracking : Pick("", "sync_group_tracking_weight");
        if (synced)
            Write(_ => $"vrrp_sync_group G {{;group {{;I1;I2;}};{own};}}");
        DrawSteps();
    }

    public List<string> Vips { get; } = [];

    public List<Step> Steps { get; } = [];

    public string FileOf(int host) => _files[host - 1];

    /// <summary>The hosts boot one after the other, because keepalived's first election is a race otherwise.</summary>
    private void DrawSteps()
    {
        var first = Pick(1, 2);
        Steps.AddRange([new(first, Part.Power, Works: true), new(3 - first, Part.Power, Works: true)]);
        var broken = new List<(int Host, Part Part)>();
        for (var i = 0; i < Faults; i++)
        {
            var (host, part) = broken.Count > _random.Next(4) ? Pick([.. broken]) : (Pick(1, 2), Pick([.. _parts]));
            Steps.Add(new Step(host, part, Works: broken.Remove((host, part))));
            if (!Steps[^1].Works)
                broken.Add((host, part));
        }
    }

    private int[] Priorities() => Pick<int[]>([150, 100], [100, 150], [101, 100], [100, 90], [100, 100], [240, 250], [255, 100]);

    private string Tracking() => (OneIn(4) ? "" : Track(Part.Check, "track_script", "alive"))
        + (OneIn(3) ? Track(Part.Eth2, "track_interface", "eth2") : "");

    private string Track(Part part, string keyword, string name)
    {
        _parts.AddRange([part, part]);
        return $"{keyword} {{;{name} weight {Pick(0, 0, 2, 60, -10, -60, -150)};}};";
    }

    private void Instance(int number, int[] priorities, string tracking)
    {
        var (vip, second) = ($"10.88.0.{50 + number}", OneIn(2) ? $"10.88.1.{50 + number}" : null);
        var (noTrack, noPrimary) = (Pick<int[]>([], [1, 2], [1, 2], [2]), OneIn(6));
        Vips.Add(vip);
        if (second is not null)
        {
            Vips.Add(second);
            _parts.AddRange([Part.Eth1, Part.Eth1]);
        }

        Write(host => $"vrrp_instance I{number} {{;interface eth0;virtual_router_id {number};priority {priorities[host - 1]};"
            + $"state {Pick("MASTER", "BACKUP", "BACKUP")};{Pick("nopreempt", "", "")};{(noPrimary ? "dont_track_primary" : "")};"
            + $"virtual_ipaddress {{;{vip}/24;}};{tracking}"
            + (second is null ? ""
                : $"virtual_ipaddress_excluded {{;{second}/24 dev eth1{(noTrack.Contains(host) ? " no_track" : "")};}};")
            + "}");
    }

    /// <summary>A semicolon stands for a line break.</summary>
    private void Write(Func<int, string> lines)
    {
        for (var host = 1; host <= 2; host++)
            _files[host - 1] += string.Join('\n', lines(host).Split(';', StringSplitOptions.RemoveEmptyEntries)) + "\n";
    }

    private bool OneIn(int count) => _random.Next(count) == 0;

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
