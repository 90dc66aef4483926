using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>
/// A text about something that the agent started. Kept in /run, which outlives the agent and, like the resource, not the boot; and in
/// memory, in case /run is full.
/// </summary>
internal sealed class BootNote(string folder, string key)
{
    private static readonly ConcurrentDictionary<string, string> Memory = new(StringComparer.Ordinal);

    private readonly string _path =
        Path.Combine(folder, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{MountTable.OwnNamespace}\0{key}"))));

    public string? Read() => Memory.GetValueOrDefault(_path) ?? MountTable.Text(_path);

    public void Write(string text)
    {
        Memory[_path] = text;
        OnDisk(() =>
        {
            Directory.CreateDirectory(folder);
            File.WriteAllText(_path + ".new", text);
            File.Move(_path + ".new", _path, overwrite: true);
        });
    }

    public void Forget()
    {
        Memory.TryRemove(_path, out _);
        OnDisk(() => File.Delete(_path));
    }

    private static void OnDisk(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The copy in memory serves this run of the agent; the next one goes by the declaration.
        }
    }
}
