using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Takes back what one revision has changed. Unlike a rollback, it keeps what later revisions have changed elsewhere.</summary>
public sealed class UndoForm : ChangeForm
{
    private readonly long _number;

    /// <param name="undone">The revision with that number.</param>
    public UndoForm(IStringLocalizer words, long number, ClusterTopology undone, ClusterTopology predecessor)
        : base(words, DocumentEditor.Of(undone))
    {
        _number = number;
        ReplaceEntry(DocumentEditor.Of(predecessor));
    }

    public override string Title => L.Say("Undo_Title", ("n", _number));

    public override string Introduction => L.Say("Undo_Text");

    public override string Verb => L.Say("Operation_Undo");

    public override Sentence Why => $"Undo revision {_number}";

    public override bool ListsChanges => true;

    public override IEnumerable<Question> Questions() => [];

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(document);
}
