using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// A test of a group's port at another node's own address. The owner tests each standby. The standbys test the owner, which shows whether
/// such a test can pass at all.
/// </summary>
/// <param name="Group">The group whose clients use the port.</param>
/// <param name="Node">The tested node.</param>
/// <param name="Port">The port that clients use at the VIP.</param>
/// <param name="Failure">How the test has kept failing; null: it passes.</param>
/// <param name="Detail">The failure, such as <c>connection refused</c>.</param>
public sealed record PortTest(string Group, string Node, int Port, TestFailure? Failure = null, string Detail = "")
{
    /// <value>True: the group's start may open the port, so the failure counts only because the test has passed before.</value>
    public bool? MayOpenLater { get; init; }

    /// <value>The end of the certificate that a passing test was shown; null: none.</value>
    public DateTimeOffset? CertificateEnds { get; init; }

    /// <value>When that certificate became valid. Agents before 0.8.0 do not tell.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? CertificateBegins { get; init; }

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}
