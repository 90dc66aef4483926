using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The parameters of an OCF resource: one field for each once a node has described its agent, and lines until then.</summary>
public sealed class OcfQuestions(ChangeForm form)
{
    private Description? _description;

    /// <summary>Empty until the resource names one.</summary>
    public string Agent => AgentFields.AgentOf(form.Entry);

    public bool HasShortTimeouts => LongerTimeouts.Count > 0;

    private Description? Current => _description?.Agent == Agent ? _description : null;

    private IReadOnlyList<(string Field, int Ms)> LongerTimeouts =>
        Current is { } described ? AgentFields.LongerTimeouts(described.Metadata, form.Entry) : [];

    /// <summary>An agent that the user has just chosen brings its recommended timeouts.</summary>
    public void Describe(AgentMetadata metadata)
    {
        _description = new Description(Agent, metadata, AgentFields.Of(metadata, form.Entry));
        if (Agent != AgentFields.AgentOf(form.Opened))
            RaiseTimeouts();
    }

    public void RaiseTimeouts()
    {
        foreach (var (name, ms) in LongerTimeouts)
            form.Entry[name] = ms;
    }

    internal IEnumerable<Question> Parameters()
    {
        if (Current is not { Metadata.Parameters.Count: > 0, Fields: var fields })
            return [form.Ask("parameters", "Ask_Parameters", AnswerKind.Pairs) with { Width = Question.Row }];
        return fields.Main.Select(Ask).Concat(fields.Others.Select(parameter => Ask(parameter) with { IsFolded = true }))
            .DistinctBy(question => question.Name, StringComparer.Ordinal);
    }

    private Question Ask(AgentParameter parameter)
    {
        var marked = form.Entry["secretParameters"] as JsonArray ?? [];
        var isSecret = Secrets.IsSecret(parameter.Name) || marked.Any(name => name?.ToString() == parameter.Name);
        var choices = parameter.Choices.Select(word => new Choice(word, word)).ToList();
        if (choices.Count > 0)
            choices.Insert(0, new Choice("", form.L.Say("Form_Default")));

        // Metadata often calls a parameter required that is not, so it is only marked, and the plan warns.
        var label = parameter is { Required: true, Default: null } ? parameter.Name + " *" : parameter.Name;
        return new Question(JsonPointer.Append("parameters", parameter.Name), label, isSecret ? AnswerKind.Secret : AnswerKind.Exact)
        {
            Choices = choices,
            Placeholder = parameter.Default ?? "",
            Hint = parameter.Type == AgentFields.Undeclared ? form.L.Say("AgentForm_Unknown") : parameter.Summary,
        };
    }

    private sealed record Description(string Agent, AgentMetadata Metadata, AgentFields Fields);
}
