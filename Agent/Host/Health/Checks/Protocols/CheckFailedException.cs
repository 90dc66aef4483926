using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>The server did not do what the check asks for; the message says what it did instead.</summary>
internal class CheckFailedException(Sentence message) : Exception(message.ToString())
{
    public Sentence Said => message;
}

/// <summary>This node could not run the check, which says nothing about the server.</summary>
internal sealed class UnaskedException(Sentence message) : CheckFailedException(message)
{
    public bool LacksProgram { get; init; }
}

/// <summary>A database server refuses.</summary>
/// <param name="code">Its own: an SQLSTATE, or the number of an error of MySQL.</param>
/// <param name="message">Its own words.</param>
internal sealed class RefusedException(string code, Sentence message) : CheckFailedException(message)
{
    public string Code => code;
}
