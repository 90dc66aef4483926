namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>The names that a message offers. A large cluster has thousands, so it shows only the first.</summary>
internal static class NameList
{
    private const int MostNamed = 20;

    public static string Of(IEnumerable<string> names) =>
        string.Join(", ", names.Take(MostNamed + 1).Select((name, i) => i < MostNamed ? name : "…").DefaultIfEmpty("–"));
}
