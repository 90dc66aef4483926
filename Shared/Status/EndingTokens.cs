using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Which API tokens are worth a warning before they expire.</summary>
public static class EndingTokens
{
    /// <summary>Long enough for a job that runs once a month.</summary>
    private static readonly TimeSpan InUseFor = TimeSpan.FromDays(35);

    /// <summary>A token that was made for two weeks or less is meant to end. After its end, the warning stays for two more weeks.</summary>
    public static bool IsEnding(TokenInfo token, DateTimeOffset now) => token.ExpiresAt is { } end
        && end - token.CreatedAt > UpkeepItem.Notice + TimeSpan.FromHours(1)
        && (end - now).Duration() < UpkeepItem.Notice
        && now - token.LastUsed < InUseFor;
}
