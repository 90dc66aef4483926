using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>One result of checking a condition.</summary>
/// <param name="Value">The number in a tracked file; null for other kinds, and for a file that could not be read.</param>
public sealed record Reading(bool Passes, Sentence Detail, long? Value = null)
{
    /// <value>A server has neither refused the check nor answered it.</value>
    public bool IsUnanswered { get; init; }

    /// <value>Null: no server has shown a certificate.</value>
    public CertificateLife? Certificate { get; init; }

    /// <value>This machine could not run the check, which says nothing about its subject.</value>
    public bool IsUnasked { get; init; }
}
