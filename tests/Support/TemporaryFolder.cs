namespace ClusterPortal.Tests.Support;

/// <summary>A folder of the test's own, gone with it.</summary>
public sealed class TemporaryFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("cpht-").FullName;

    public string this[string name] => System.IO.Path.Combine(Path, name);

    /// <summary>Waits for a worker or program that writes its last file here while the test ends.</summary>
    public void Dispose()
    {
        var error = "";
        Wait.Until(IsDeleted, () => $"{Path} cannot be deleted: {error}", TimeSpan.FromSeconds(10));

        bool IsDeleted()
        {
            try
            {
                Directory.Delete(Path, recursive: true);
            }
            catch (IOException e)
            {
                error = e.Message;
            }

            return !Directory.Exists(Path);
        }
    }
}
