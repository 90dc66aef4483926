using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Cli.Standalone;
using ClusterPortal.Agent.Host.Daemon.Alerting;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The alerts of a cluster without a portal, as the member that sends them has them.</summary>
internal sealed class NodeAlerts(string state, TimeProvider time) : IAlertBackEnd
{
    private ClusterTopology Topology => field ??= JoinSecret.OfMember(StateDirectory.Open(state)).Topology;

    private List<Addressee> Recipients => Addressee.Of(Topology, hasPortal: false);

    private string Sender => field ??=
        AlertDuty.InTurn(Topology, [.. ActionWatch.Look(state, []).View.Reports.Select(report => report.Node)]).FirstOrDefault()
        ?? throw new AgentException("This node is not a member of the cluster.");

    public Task<JsonNode> ReadAsync() => Recipients.Count > 0
        ? AskAsync(new(Guid.Empty, AlertDuty.RecordVerb))
        : throw new CliException(ExitCode.Failed, "The agents keep no alerts, because " + AlertVerbs.NoRecipient);

    public Task<int> CountRecipientsAsync() => Task.FromResult(Recipients.Count);

    public Task<JsonNode> QueueTestAsync() => AskAsync(new(Guid.Empty, AlertDuty.TestVerb, Target: NodeOperation.User));

    public async Task<JsonNode> TestAsync(string recipient)
    {
        var parsed = Recipient.Parse(recipient, Topology);
        if (parsed.Value is not { IsMail: false } to)
            throw new CliException(ExitCode.Invalid, parsed.Error?.Message ?? UnservedRecipients.NoMail);
        var now = time.GetUtcNow();
        var test = Notice.OfTest(Topology.Name, Sentence.Text($"Test alert from ClusterPortal, sent by {NodeOperation.User}."), now);
        using var webhooks = new WebhookSender(time);
        try
        {
            await webhooks.SendAsync(to.Address, Alert.Of(Topology.Name, now, [test]), CancellationToken.None);
            return new JsonObject { ["recipient"] = to.Shown, ["delivered"] = true };
        }
        catch (AlertException e)
        {
            return new JsonObject { ["recipient"] = to.Shown, ["delivered"] = false, ["error"] = e.Reason };
        }
    }

    private Task<JsonNode> AskAsync(AgentCommand question)
    {
        var answer = Members.ThroughAgent(state).Answers([Sender], question).GetValueOrDefault(Sender);
        if (answer is null)
            throw new AgentException($"{Sender} sends the alerts, but does not answer. Try again.");
        if (answer.AlertRecord is not { } record)
            throw new AgentException($"{Sender} says: {answer.Result.Error}");
        var deliveries = record.Messages.Where(one => !one.Repeats).Reverse().Select(one => one.AsDelivery());
        return Task.FromResult(CliJson.Write(new ClusterAlerts(record.Open, [.. deliveries])));
    }
}
