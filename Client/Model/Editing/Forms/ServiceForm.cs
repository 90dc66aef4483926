using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>What the forms of a new and of an existing virtual service share.</summary>
public abstract class ServiceForm(IStringLocalizer words, ClusterTopology topology, JsonObject entry) : ChangeForm(words, entry)
{
    private static readonly string[] CommonSchedulers = ["wlc", "wrr", "lc", "rr", "sh", "mh"];
    private static readonly long[] PersistenceSeconds = [60, 300, 1800, 3600];

    private string _chosenForwarding = "";

    public override string FoldTitle => L.Say("AddService_More");

    /// <summary>The one method of the service's servers, or that of the cluster if it has none. Empty if they differ.</summary>
    protected string UsualForwarding { get; } = ForwardingOf(entry, topology);

    protected IEnumerable<Question> Listening()
    {
        if (Opened["fwmark"] is not null)
        {
            yield return Ask("fwmark", "Ask_Fwmark", AnswerKind.Number) with { IsRequired = true, Width = Question.Row };
            yield break;
        }

        var vips = topology.Groups.SelectMany(group => group.Resources).OfType<IpResource>();
        yield return Ask("address", "Ask_Vip") with
        {
            Choices = [.. vips.Select(vip => new Choice(vip.Address, vip.Address)).DefaultIfEmpty(new Choice("", L.Say("Ask_NoVip")))],
            IsRequired = true,
            Width = Question.Third,
        };
        yield return Ask("port", "Ask_Port", AnswerKind.Number) with { IsRequired = true, Width = Question.Third };
        yield return Ask("protocol", "Ask_Protocol") with
        {
            Choices = [new("tcp", "TCP"), new("udp", "UDP"), new("sctp", "SCTP")],
            Width = Question.Third,
        };
    }

    protected Question AskForwarding()
    {
        var question = Forwarding.Ask(this) with
        {
            Answer = _chosenForwarding.Length > 0 ? _chosenForwarding : UsualForwarding,
            Write = method => _chosenForwarding = method,
        };
        if (UsualForwarding.Length > 0)
            return question;
        return question with { Choices = [new("", L.Say("Ask_Forwarding_Mixed")), .. question.Choices] };
    }

    protected IEnumerable<Question> Balancing()
    {
        var schedulers = CommonSchedulers.Union(IpvsSchedulers.Names, StringComparer.Ordinal);
        var check = new CheckQuestions(this);
        return
        [
            Ask("scheduler", "Ask_Scheduler") with
            {
                Choices = [.. Choices("Scheduler", schedulers).Select(choice => choice with { Text = $"{choice.Text} ({choice.Value})" })],
            },
            AskPersistence(),
            Ask("fallback/address", "Ask_Fallback") with { IsFolded = true, Write = WriteFallback },
            .. check.Method(),
            .. check.Timing().Select(question => question with { IsFolded = true }),
        ];
    }

    /// <summary>Changes what has to follow the service's forwarding, port and scheduler.</summary>
    protected void Align(JsonObject service)
    {
        var servers = service.All("realServers").ToList();
        if (_chosenForwarding.Length > 0)
            servers.ForEach(server => ServerEdits.SetForwarding(server, _chosenForwarding));

        if (service["fallback"] is JsonObject fallback)
        {
            fallback["forwarding"] ??= servers.FirstOrDefault()?.Text("forwarding") ?? "gate";
            servers.Add(fallback);
        }

        // Only NAT can deliver to another port than the service's.
        var onOldPort = servers.Where(server => server.Text("forwarding") != "masq" && server.Text("port") == Opened.Text("port"));
        if (HasChanged("port"))
            onOldPort.ToList().ForEach(server => server["port"] = 0);
        if (HasChanged("scheduler"))
            service["schedulerFlags"]!.AsArray().RemoveAll(flag => !IpvsSchedulers.FlagFits(flag!.ToString(), Text("scheduler")));
    }

    private static string ForwardingOf(JsonObject service, ClusterTopology cluster)
    {
        var methods = service.All("realServers").Select(server => server.Text("forwarding")).Distinct(StringComparer.Ordinal).ToList();
        return methods switch
        {
            [] => ServiceEdits.UsualForwarding(cluster),
            [var only] => only,
            _ => "",
        };
    }

    private Question AskPersistence()
    {
        var stored = AnswerText.Number(Opened["persistence"]?["timeoutSeconds"]) ?? PersistenceSeconds[0];
        var times = PersistenceSeconds.Union([stored]).Order()
            .Select(seconds => new Choice(seconds.ToString(CultureInfo.InvariantCulture), L.Length(seconds * 1000)));
        return Ask("persistence/timeoutSeconds", "Ask_Persistence") with
        {
            IsFolded = true,
            Choices = [new("", L.Say("Choice_false")), .. times],
            Write = seconds => WriteOptional("persistence", "timeoutSeconds", AnswerText.ToValue(seconds, AnswerKind.Number)),
        };
    }

    private void WriteFallback(string address)
    {
        WriteOptional("fallback", "address", AnswerText.ToValue(address, AnswerKind.Text));
        if (Entry["fallback"] is { } fallback)
            fallback["port"] ??= 0;
    }
}
