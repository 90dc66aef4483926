using System.CommandLine;
using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>rebuild</c>. The agent keeps the copy stopped for as long as this process runs.</summary>
internal sealed class RebuildCommand(string state, string name, TimeProvider time, CancellationToken cancellation)
{
    public static Command Build(TimeProvider time)
    {
        var directory = AgentCommandLine.StateDirOption();
        var clone = new Argument<string>("clone") { Description = "The PostgreSQL clone." };
        var command = new Command("rebuild", "Replace this node's PostgreSQL data by a copy of the primary's. Keeps the old data.")
        {
            clone, directory,
        };
        command.SetAction((parsed, cancellation) =>
            new RebuildCommand(parsed.GetRequiredValue(directory), parsed.GetRequiredValue(clone), time, cancellation).RunAsync());
        return command;
    }

    private async Task RunAsync()
    {
        var (view, node) = ActionWatch.Look(state, []);
        var (group, clone) = Find(view.Status.Topology);
        var server = new PostgresServer(clone);
        using var rebuild = new PostgresRebuild(server, cancellation);
        var own = Ask("check").Split(' ');
        if ((group.Resources.Any(r => r.Has(ResourceTraits.Mounts)) ? $"{group.Name} mounts a disk" : rebuild.Obstacle()) is { } obstacle)
            throw new AgentException($"Nothing was changed: {obstacle}. Replace the data with pg_basebackup while in standby.");
        var primary = rebuild.ReadPrimary();
        if (own is [var database, var timeline, var offset] && (database, timeline) == (primary.Database, primary.Position.History)
            && CopyState.Number(offset) > primary.Position.Offset)
        {
            throw new AgentException($"Nothing was changed: this copy is ahead of the primary on timeline {timeline} "
                + $"({PostgresFiles.Lsn(CopyState.Number(offset))} against {PostgresFiles.Lsn(primary.Position.Offset)}), so the primary "
                + $"has lost writes. To keep them, run standby on the primary's node. To give them up, run standby here, rename "
                + $"{server.Files.Folder}/global/pg_control, and run rebuild again.");
        }

        string[] hold = ["hold", Environment.ProcessId.ToString(CultureInfo.InvariantCulture)];
        if (!await UntilAsync(() => Ask(hold) == "stopped" && server.Processes.AreGone, clone))
            throw new AgentException($"Nothing was changed: {name} does not stop on {node}. Is it unmanaged, or in maintenance?");
        var stamp = server.Files.Stamp;
        if (!rebuild.MayRewindTo(primary) || !await TryRewindAsync(rebuild, clone))
        {
            await Console.Out.WriteLineAsync("Copying the primary's data.");
            rebuild.Copy();
        }

        if (Ask(hold) != "stopped" || !server.Processes.AreGone || server.Files.Stamp != stamp)
            throw new AgentException($"Nothing was changed: {name} was started on {node} meanwhile. Run rebuild again.");
        if (rebuild.Swap(time.GetLocalNow()) is { } aside)
            await Console.Out.WriteLineAsync($"The old data is in {aside}. Delete it when you no longer need it.");
        Ask("release");
        if (view.ReportOf(node)?.Membership is { Standby: true } or { Maintenance: true })
            await Console.Out.WriteLineAsync($"{name} starts on {node} when the node is online again.");
        else
            await AwaitReplicationAsync(group, clone, node);
    }

    /// <summary>The error of a failed start has the server's own words.</summary>
    private async Task AwaitReplicationAsync(Group clones, OcfResource clone, string node)
    {
        var earlier = StateOf(clones, node)?.FailedAtUptimeMs;
        string? error = null;
        var hasEnded = await UntilAsync(() => Ask("phase") == "replicating" || HasFailed(), clone);
        if (!hasEnded || error is not null)
        {
            var cause = error is null ? "See status." : $"Its start has failed: {error}";
            throw new AgentException($"The new copy is in place, but {name} on {node} is not replicating yet. {cause}");
        }

        await Console.Out.WriteLineAsync($"{name} on {node} is replicating.");

        bool HasFailed()
        {
            error = StateOf(clones, node) is { } report && report.FailedAtUptimeMs != earlier ? report.Error : null;
            return error is not null;
        }
    }

    private GroupReport? StateOf(Group clones, string node) =>
        ActionWatch.Look(state, []).View.ReportOf(node)?.Groups.FirstOrDefault(group => group.Group == clones.Name);

    private async Task<bool> TryRewindAsync(PostgresRebuild rebuild, OcfResource clone)
    {
        await Console.Out.WriteLineAsync("Fetching the differences with pg_rewind.");
        try
        {
            rebuild.Rewind(TimeSpan.FromMilliseconds(clone.StartTimeoutMs));
            return true;
        }
        catch (AgentException e) when (!cancellation.IsCancellationRequested)
        {
            await Console.Out.WriteLineAsync(e.Message.Split('\n')[0]);
            return false;
        }
    }

    private (Group Group, OcfResource Clone) Find(ClusterTopology topology)
    {
        var all = topology.Groups.SelectMany(group => group.Resources.OfType<OcfResource>(), (group, clone) => (group, clone))
            .Where(one => one.clone is { Coordinated: true, Type: "pgsqlms" }).ToList();
        return all.Find(one => one.clone.Name == name) is { clone: not null } found
            ? (found.group, new ActionTimeouts(() => topology).InForce(found.clone))
            : throw new AgentException(all is [] ? "rebuild needs a coordinated clone of the pgsqlms agent, and this cluster has none."
                : $"There is no PostgreSQL clone {name}. Give one of: {string.Join(", ", all.Select(one => one.clone.Name))}.");
    }

    private string Ask(params string[] step) =>
        ControlClient.Ask(state, new(CoordinatedCopies.RebuildVerb, name) { Arguments = step }).Text ?? "";

    private async Task<bool> UntilAsync(Func<bool> condition, OcfResource clone)
    {
        var longest = TimeSpan.FromMilliseconds((long)clone.MonitorIntervalMs + clone.StopTimeoutMs + clone.StartTimeoutMs);
        for (var began = time.GetTimestamp(); !condition(); await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellation))
        {
            if (time.GetElapsedTime(began) > longest)
                return false;
        }

        return true;
    }
}
