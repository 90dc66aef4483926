namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>A form with a question of the kind <see cref="AnswerKind.Servers"/>.</summary>
public interface IPicksServers
{
    ServerPicks Servers { get; }
}
