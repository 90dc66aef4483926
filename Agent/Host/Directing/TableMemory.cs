using System.Text;
using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// The services that this agent put into the table, kept on disk as rules that ipvsadm reads too: so a restarted agent knows what is its own
/// and what others changed meanwhile.
/// </summary>
/// <param name="path">Null: nothing is kept.</param>
public sealed class TableMemory(string? path)
{
    private string _written = "";

    /// <summary>Null when there is nothing whole to read: then nothing in the table is known to be ours.</summary>
    public IpvsTable? Read()
    {
        try
        {
            if (path is null || AtomicFile.ReadText(path) is not { } text)
                return null;
            var (table, errors) = IpvsadmRestore.Read(text);
            _written = text;
            return errors.Count == 0 ? table : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    /// <exception cref="IOException">The disk refuses.</exception>
    public void Write(IpvsTable table)
    {
        var text = IpvsadmText.Save(table, thresholds: true);
        if (path is null || text == _written)
            return;
        AtomicFile.Write(path, Encoding.UTF8.GetBytes(text));
        _written = text;
    }
}
