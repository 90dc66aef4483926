using System.Text.Json;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>
/// One look at a node's file, which it applies as <c>apply</c> would. Like that command, it has a process of its
/// own: a plan's memory and time must not delay the agent's heartbeats.
/// </summary>
/// <param name="output">Gets the plan and the result of a change.</param>
internal sealed class FileChange(StateDirectory state, ClusterFiles files, TextWriter output, TimeProvider time)
{
    private readonly Members _members = Members.ThroughAgent(state.Path);

    private string Node => field ??= (state.ReadIdentity() ?? throw AgentStart.NotEnrolled(state)).Node;

    /// <returns>Why the cluster does not run the file; null: it does.</returns>
    public async Task<string?> TryAsync(CancellationToken cancel)
    {
        try
        {
            Confirm();
            return await FollowAsync(JoinSecret.Of(state), cancel);
        }
        catch (CliException e)
        {
            return Describe(e);
        }
        catch (Exception e) when (e is AgentException or IOException or UnauthorizedAccessException)
        {
            // A file's warnings would hide its errors.
            return string.Join('\n', e.Message.Split('\n').Where(line => !line.Contains(": warning: ", StringComparison.Ordinal)));
        }
    }

    private static string Describe(CliException e) => string.Join(' ', e.Details.Prepend(e.Message));

    private static string DigestOf(ClusterTopology topology) => TopologyHash.Compute("", CanonicalJson.Write(topology))[..32];

    /// <summary>Members that still hold different revisions are about to choose one, and a commit now would overrule them.</summary>
    private void Confirm()
    {
        var held = JoinSecret.Of(state);
        if (FirstRevision.IsConfirmed(held.Revision))
            return;
        var commit = new MemberCommit(held, _members);
        var groups = commit.Reports.Where(report => report.Node == Node).SelectMany(report => report.Groups);
        var isServing = groups.Any(group => group.State == GroupState.Started);
        if (!commit.MembersAgree || !FirstRevision.NeedsConfirmation(held.Revision, commit.HasQuorum, isServing))
            return;
        try
        {
            commit.Commit(commit.Sign(held.Topology), held.Topology);
        }
        catch (AgentException)
        {
            // Another member has confirmed it first, or the next look will.
        }
    }

    private async Task<string?> FollowAsync(JoinSecret held, CancellationToken cancel)
    {
        if (SharedSecret.Read(files.Secret).ClusterId(held.Topology.Name) != held.Revision.ClusterId)
        {
            return $"{files.Secret} is not the secret that this node started with, so the node keeps its keys. Put the former secret "
                + "back. To leave the cluster instead, stop the agent and empty its state directory.";
        }

        var file = files.ReadTopology();
        var applied = TopologyInput.Read(file);
        var (meant, _) = TopologyInput.Check(applied.ApplyTo(held.Topology), held.Topology, file);
        var record = Note(DigestOf(applied.Written));
        if (record.IsVolatile)
            LastingState.RequireNone(meant, Node);
        if (DigestOf(meant) == DigestOf(held.Topology))
        {
            NoteInForce(record, held.Revision);
            return null;
        }

        if (!record.IsPending)
            return record.Loss ?? FileConsent.Outdated;
        return Objection(record, held, meant) ?? await ApplyAsync(record, held, meant, file, cancel);
    }

    /// <summary>The record is stored before the others are asked, so of two nodes that get a file together, one sees both.</summary>
    private FileRecord Note(string version)
    {
        var stored = state.Standalone.ReadFileRecord() ?? FileRecord.OfFirst(version);
        var record = stored with { Present = version, IsVolatile = LastingState.IsVolatile(state) };
        state.Standalone.WriteFileRecord(record);
        return record;
    }

    private void NoteInForce(FileRecord record, RevisionEnvelope revision) =>
        state.Standalone.WriteFileRecord(record.After(FirstRevision.IsConfirmed(revision) ? FileOutcome.Applied : FileOutcome.First));

    private string? Objection(FileRecord own, JoinSecret held, ClusterTopology meant)
    {
        var peers = held.Topology.Nodes.Select(node => node.Name).Where(name => name != Node).Order(StringComparer.Ordinal).ToList();
        var answers = _members.Ask(peers, new AgentCommand(Guid.Empty, FileRecord.Verb));
        var silent = peers.FindAll(peer => !answers.ContainsKey(peer));
        if (silent.Count > 0 && FirstRevision.IsConfirmed(held.Revision))
        {
            return $"It waits for an answer from {string.Join(", ", silent)}. To apply it now, run: "
                + $"clusterportal apply -f {files.Topology} --without {string.Join(" --without ", silent)}";
        }

        if (!new MemberCommit(held, _members).MembersAgree)
            return "It waits until the nodes have the same revision.";
        var others = peers.ToDictionary(peer => peer, peer => RecordIn(answers.GetValueOrDefault(peer)), StringComparer.Ordinal);
        if (peers.Find(peer => others[peer] is { IsVolatile: true }) is { } forgetful)
            LastingState.RequireNone(meant, forgetful);
        return new FileConsent(own, others, DigestOf(held.Topology)).Objection();

        static FileRecord? RecordIn(CommandResult? answer) =>
            answer is { Ok: true, Findings: [var json] } ? JsonSerializer.Deserialize(json, StateJson.Default.FileRecord) : null;
    }

    private async Task<string?> ApplyAsync(
        FileRecord record, JoinSecret held, ClusterTopology meant, TopologyFile file, CancellationToken cancel)
    {
        var change = new MemberChange(held, _members, meant, file)
        {
            // Before its nodes have first met, a cluster waits for none of them.
            Without = FirstRevision.IsConfirmed(held.Revision) ? [] : [.. held.Topology.Nodes.Select(node => node.Name)],
        };
        try
        {
            NoteInForce(record, await change.ApplyAsync(allow: null, new(state, time), output, cancel));
            return null;
        }
        catch (CliException e) when (e.Code == ExitCode.Failed)
        {
            // The rollout has lost a service. Another try would lose it again.
            state.Standalone.WriteFileRecord(record.After(FileOutcome.Undone) with { Loss = Describe(e) });
            throw;
        }
        catch (CliException e) when (e.Code == ExitCode.Conflict)
        {
            return $"It could cause an outage. {string.Join(' ', e.Details)} To accept that, run: "
                + $"clusterportal apply -f {files.Topology} --allow stop";
        }
    }
}
