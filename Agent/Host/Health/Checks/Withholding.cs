using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>Why a real server that passes its check gets no clients.</summary>
/// <param name="HasFailed">True: it has failed the self-test. False: that test is still running.</param>
internal sealed record Withholding(bool HasFailed, Sentence Detail)
{
    public static readonly Withholding AwaitsTest = new(HasFailed: false, $"waiting for the self-test");

    public static readonly Withholding FailedEarlier = new(HasFailed: true, $"it failed its last test, and has not passed one since");

    public CheckReport ApplyTo(CheckReport report, DateTimeOffset? since) => report with
    {
        State = HasFailed ? CheckState.Down : CheckState.Unknown,
        FailsSelfTest = HasFailed ? true : null,
        Detail = Sentence.Text(Detail),
        Since = since,
    };
}
