using System.Buffers.Binary;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>A cluster with all that a soak does to its hosts.</summary>
internal sealed class Scene : IDisposable
{
    private readonly string _clocks = Directory.CreateTempSubdirectory("cps-").FullName;

    /// <param name="plan">As the scene wants it; each host gets a small disk, and a wall clock of its own where <paramref name="clockLibrary"/> is given.</param>
    /// <param name="clockLibrary">wallclock.c, compiled.</param>
    public Scene(LabPlan plan, string? clockLibrary, bool busy = false)
    {
        DeadtimeMs = plan.DeadtimeMs;
        for (var host = 1; host <= plan.Hosts; host++)
            File.WriteAllBytes(ClockOf(host), new byte[sizeof(long)]);
        Cluster = new LabCluster(plan with { SmallDisks = true, Wrapper = host => clockLibrary is null ? [] : ["env", "LD_PRELOAD=" + clockLibrary, "WALL_CLOCK_OFFSET=" + ClockOf(host)] });
        for (var i = 0; busy && i < Environment.ProcessorCount; i++)
            Cluster.BurnProcessor();
    }

    public LabCluster Cluster { get; }

    public TestNetwork Network => Cluster.Network;

    public int DeadtimeMs { get; }

    /// <summary>Nothing more can be written to the host's disk.</summary>
    public void Fill(int host)
    {
        using var file = File.Create(FillOf(host));
        try
        {
            while (true)
                file.Write(new byte[4096]);
        }
        catch (IOException)
        {
            // It is full.
        }
    }

    public void MakeRoom(int host) => File.Delete(FillOf(host));

    /// <summary>Up to a day forwards or backwards.</summary>
    public void StepClock(int host)
    {
        var offset = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(offset, Random.Shared.Next(-86_400, 86_400));
        using var file = File.OpenWrite(ClockOf(host)); // in place: the agent has it mapped
        file.Write(offset);
    }

    public void Dispose()
    {
        Cluster.Dispose();
        Directory.Delete(_clocks, recursive: true);
    }

    private string ClockOf(int host) => Path.Combine(_clocks, $"{host}");

    private string FillOf(int host) => Path.Combine(Cluster.StateOf(host), "fill");
}
