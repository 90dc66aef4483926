using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The fields of a service's health check. One choice stands for its type and its protocol.</summary>
internal sealed class CheckQuestions(ChangeForm form)
{
    private static readonly string[] Common = ["connect", "http", "https", "ping"];

    private JsonObject Check => form.Entry["check"]!.AsObject();

    private string Kind => Check.Text("type") == "negotiate" ? Check.Text("service") : Check.Text("type");

    private bool IsWeb => Kind is "http" or "https" or "http_proxy";

    /// <summary>How the servers are checked, and what that way needs.</summary>
    public IEnumerable<Question> Method()
    {
        var kinds = Common.Union(CheckServices.Names, StringComparer.Ordinal).Concat(["command", "on", "off"]);
        var kind = form.Ask("check/type", "Ask_Check") with { Choices = form.Choices("CheckKind", kinds), Answer = Kind, Write = Choose };
        return FieldsOf(Kind).Select(Detail).Prepend(kind);
    }

    public IEnumerable<Question> Timing()
    {
        if (Kind is "on" or "off")
            yield break;
        yield return form.Ask("check/intervalMs", "Ask_Interval", AnswerKind.Seconds);
        yield return form.Ask("check/timeoutMs", "Ask_Timeout", AnswerKind.Seconds);
        yield return form.Ask("check/failureCount", "Ask_Failures", AnswerKind.Number);
        yield return form.Ask("check/recoveryCount", "Ask_Recoveries", AnswerKind.Number);
    }

    private static string[] FieldsOf(string kind) => kind switch
    {
        "ping" or "on" or "off" => [],
        "connect" => ["port"],
        "command" => ["command", "port"],
        "http" or "https" or "http_proxy" => ["request", "receive", "statuses", "virtualHost", "port", "login", "password"],
        "mysql" or "pgsql" => ["database", "login", "password", "request", "port"],
        "radius" => ["secret", "login", "password", "port"],
        "dns" or "simpletcp" => ["request", "receive", "port"],
        "ftp" or "nntp" or "ldap" or "ldaps" => ["request", "login", "password", "receive", "port"],
        "sip" => ["login", "receive", "port"],
        _ => ["login", "password", "receive", "port"],
    };

    private Question Detail(string field)
    {
        var question = form.Ask("check/" + field, "AskCheck_" + field);
        return field switch
        {
            "request" when Kind is "http" or "https" => question with { Label = form.L.Say("Ask_Path"), Placeholder = "/" },
            "request" => question with { Kind = AnswerKind.Exact },
            "receive" => question with { Kind = AnswerKind.Exact, IsFolded = true },
            "statuses" => question with { IsFolded = true, Placeholder = "200-299" },
            "port" => question with { Kind = AnswerKind.Number, IsFolded = true, Placeholder = form.L.Say("Ask_ServersPort") },
            "password" => question with { Kind = AnswerKind.Secret, IsFolded = IsWeb },
            "secret" => question with { Kind = AnswerKind.Secret, IsRequired = true },
            "command" => question with { Kind = AnswerKind.Command, IsRequired = true, Hint = form.L.Say("Ask_CheckCommand_Hint") },
            _ => question with { IsFolded = IsWeb },
        };
    }

    /// <summary>Fields that leave the dialog are cleared. They get their stored value back when they return.</summary>
    private void Choose(string kind)
    {
        foreach (var field in FieldsOf(Kind).Except(FieldsOf(kind), StringComparer.Ordinal))
            Check.Remove(field);
        foreach (var field in FieldsOf(kind).Except(FieldsOf(Kind), StringComparer.Ordinal))
            DocumentEditor.Set(Check, "/" + field, form.Opened["check"]![field]?.DeepClone());

        var isProtocol = CheckServices.Names.Contains(kind, StringComparer.Ordinal);
        Check["type"] = isProtocol ? "negotiate" : kind;
        DocumentEditor.Set(Check, "/service", isProtocol ? kind : null);
    }
}
