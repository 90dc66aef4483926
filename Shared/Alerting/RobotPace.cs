namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// Keeps one sender's messages to one chat robot below its rate limit, whichever clusters they are about. DingTalk blocks a robot for
/// ten minutes after 20 messages in a minute.
/// </summary>
public sealed class RobotPace
{
    public const int MostInAMinute = 18;

    private readonly List<(string Robot, DateTimeOffset At)> _sent = [];

    /// <summary>Counts a message, unless it has to wait.</summary>
    public bool TryTake(string robot, DateTimeOffset now)
    {
        lock (_sent)
        {
            _sent.RemoveAll(message => (now - message.At).Duration() >= TimeSpan.FromMinutes(1));
            if (_sent.Count(message => message.Robot == robot) >= MostInAMinute)
                return false;
            _sent.Add((robot, now));
            return true;
        }
    }
}
