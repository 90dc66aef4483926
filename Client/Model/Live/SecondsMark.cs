using ClusterPortal.Client.Model.Actions;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Live;

/// <summary>A failover or an operation above the bars of the last two minutes.</summary>
/// <param name="Second">Counted from the left edge, as in <see cref="SecondsLane"/>.</param>
public sealed record SecondsMark(int Second, string Text)
{
    /// <summary>A text takes up to this many bars.</summary>
    public const int Width = 30;

    /// <summary>Where two texts would overlap, a failover wins, then a planned move, and otherwise the newer.</summary>
    public static IReadOnlyList<SecondsMark> Of(ClusterView view, DateTimeOffset now, IStringLocalizer words)
    {
        var moves =
            from story in view.Status.Failovers
            let second = Place(view.OnPortalClock(story.To, story.StartedAt))
            where second >= 0 && story is { Finished: true, To: not null, DowntimeMs: not null }
            orderby MoveView.IsFault(story.Cause) descending
            select new SecondsMark(second, TookOver(story, words));
        var operations =
            from operation in view.Status.Operations
            let second = Place(operation.StartedAt)
            where second >= 0
            select new SecondsMark(second, OperationTitle.Of(operation, view.Status, now, words));

        var marks = new List<SecondsMark>();
        foreach (var mark in moves.Concat(operations))
        {
            if (marks.TrueForAll(other => Math.Abs(other.Second - mark.Second) >= Width))
                marks.Add(mark);
        }

        return marks;

        int Place(DateTimeOffset at) => SecondsLane.Count - 1 - (int)Math.Max(0, now.ToUnixTimeSeconds() - at.ToUnixTimeSeconds());
    }

    private static string TookOver(FailoverStory story, IStringLocalizer words) =>
        words.Say("Seconds_TookOver", ("node", story.To), ("time", words.BriefDowntime(story)));
}
