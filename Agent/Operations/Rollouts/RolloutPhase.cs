using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>Where a <see cref="Rollout"/> stands. The names are stored.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RolloutPhase>))]
internal enum RolloutPhase
{
    /// <summary>This member does not have the revision yet.</summary>
    Committing,
    Watching,
    Undoing,
    MovingBack,

    /// <summary>The previous topology is in force again, and service has yet to return.</summary>
    Recovering,

    /// <summary>Service goes on. This phase and those below are final.</summary>
    Confirmed,

    /// <summary>A member has stayed silent, or another change has followed.</summary>
    Unconfirmed,

    /// <summary>The operator has ended the watch. Only a member with 0.7.0 reports this.</summary>
    Kept,

    /// <summary>Service is lost, and the change stays because it alters the members.</summary>
    Irreversible,
    UndoFailed,
    Undone,
    Recovered,
    NotRecovered,
}
