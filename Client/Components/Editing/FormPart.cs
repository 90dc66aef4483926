using ClusterPortal.Client.Model.Editing;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components.Editing;

/// <summary>A part of a form that shows errors: those that an enclosing form passes down, or else those of the page's draft.</summary>
public abstract class FormPart : ComponentBase
{
    [CascadingParameter]
    protected ClusterPage? Page { get; set; }

    protected FormProblems Errors => Given ?? (Page is DraftPage { Draft: { Dirty: true } draft } ? draft.Problems : FormProblems.None);

    [CascadingParameter]
    private FormProblems? Given { get; set; }

    /// <summary>The value of <c>aria-invalid</c>.</summary>
    protected string? Invalid(string pointer) => Errors.Under(pointer).Count > 0 ? "true" : null;
}
