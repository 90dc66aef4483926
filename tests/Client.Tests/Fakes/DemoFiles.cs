using System.Runtime.CompilerServices;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>The files in build/demo.</summary>
public static class DemoFiles
{
    public static string Read(string name) => File.ReadAllText(Path.Combine(Folder(), name));

    private static string Folder([CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "../../../build/demo");
}
