namespace ClusterPortal.Client.Model.Recipes;

/// <summary>What the small diagram of a recipe shows from left to right, as names of icons.</summary>
/// <param name="Entry">Where the traffic comes from.</param>
/// <param name="Host">What each of two hosts is.</param>
/// <param name="Behind">What the hosts use: up to two servers or disks.</param>
public sealed record RecipeSketch(string Entry, string Host, params IReadOnlyList<string> Behind)
{
    public bool BothActive { get; init; }
}
