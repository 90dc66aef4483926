namespace ClusterPortal.Tests.Support;

/// <summary>A test with a program of the distribution: shown as skipped where that is not installed.</summary>
public sealed class FoundFactAttribute : FactAttribute
{
    public FoundFactAttribute(string path)
    {
        if (!File.Exists(path))
            Skip = $"{path} is not installed";
    }
}
