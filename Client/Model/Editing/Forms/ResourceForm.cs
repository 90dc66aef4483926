using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The fields of each kind of resource, for a new one and for an existing one.</summary>
public abstract class ResourceForm(IStringLocalizer words, ClusterTopology topology, JsonObject entry) : ChangeForm(words, entry)
{
    public OcfQuestions Ocf => field ??= new OcfQuestions(this);

    protected ClusterTopology Topology => topology;

    protected string Kind => Text("kind");

    protected IEnumerable<Question> OfKind() => Kind switch
    {
        "ip" => [AskVip(), Field("interface") with { Placeholder = L.Say("Ask_Automatic") }],
        "director" => [Ask("syncDaemon/interface", "Ask_Sync") with { Hint = L.Say("Ask_Sync_Hint"), Write = WriteSync }],
        "systemd" => [Needed("unit", "nginx.service")],
        "lsb" => [Needed("script", "apache2"), Field("arguments", AnswerKind.Lines)],
        "ocf" => [Needed("type", "mysql"), Needed("provider", "heartbeat"), .. Ocf.Parameters()],
        "primary" => [AskClone()],
        "filesystem" => [Needed("device", "/dev/sdb1"), Needed("directory", "/srv"), Needed("fsType", "ext4"), Field("options")],
        "vm" => [Needed("config", "/etc/libvirt/qemu/guest.xml"), Field("allowMigrate", AnswerKind.YesNo)],
        "route" => [Needed("destination", "198.51.100.0/24"), Field("via"), Field("interface"), Field("table", AnswerKind.Number)],
        "rule" =>
            [Needed("priority", "100") with { Kind = AnswerKind.Number }, Field("table", AnswerKind.Number), Field("from"), Field("to")],
        "command" => [Command("start"), Command("stop"), Command("monitor") with { IsRequired = false }],
        _ => [],
    };

    protected IEnumerable<Question> Supervision()
    {
        if (Kind is "ip" or "director")
            yield break;
        var actions = Choices("OnFail", "restart", "standby", "stop", "block", "fence", "ignore");
        yield return Field("onFail") with { Choices = actions, IsFolded = true };
        foreach (var time in (string[])["monitorIntervalMs", "startTimeoutMs", "stopTimeoutMs", "monitorTimeoutMs"])
            yield return Field(time, AnswerKind.Seconds) with { IsFolded = true };
    }

    private Question Field(string name, AnswerKind kind = AnswerKind.Text) => Ask(name, "AskResource_" + name, kind);

    private Question Needed(string name, string example) => Field(name) with { IsRequired = true, Placeholder = example };

    private Question Command(string name) =>
        Field(name, AnswerKind.Command) with { IsRequired = true, Hint = L.Say("Ask_Command_Hint") };

    private Question AskClone()
    {
        var clones = topology.Groups.SelectMany(group => group.Resources).Where(resource => resource is OcfResource { Promotable: true });
        var choices = clones.Select(clone => new Choice(clone.Name, clone.Name)).DefaultIfEmpty(new Choice("", L.Say("Ask_NoClone")));
        return Field("of") with { IsRequired = true, Choices = [.. choices] };
    }

    private Question AskVip() => Ask("address", "Ask_Address") with
    {
        IsRequired = true,
        Placeholder = "192.0.2.100/24",
        Answer = Entry["prefixLength"] is { } length ? $"{Text("address")}/{length}" : Text("address"),
        Write = WriteVip,
    };

    private void WriteVip(string text)
    {
        var vip = FieldText.SplitPrefix(text.Trim());
        Entry["address"] = vip.Address;
        DocumentEditor.Set(Entry, "/prefixLength", vip.PrefixLength);
    }

    private void WriteSync(string device) => WriteOptional("syncDaemon", "interface", AnswerText.ToValue(device, AnswerKind.Text));
}
