using System.Xml;
using System.Xml.Linq;
using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>A libvirt domain's XML file. It often lies on shared storage that may hang, so another process reads it.</summary>
internal static class DomainFile
{
    /// <summary>Null if the file cannot be read in time, or names no domain in its first 64 kB.</summary>
    public static string? Name(string path, TimeSpan longest, CancellationToken cancellation)
    {
        if (ProgramRun.Run(new ProgramCall("head", "--bytes=65536", path), longest, cancellation) is not { Ok: true } head)
            return null;
        try
        {
            using var reader = XmlReader.Create(new StringReader(head.Output));
            return reader.MoveToContent() == XmlNodeType.Element && NextChild(reader, "name")
                && reader.ReadElementContentAsString().Trim() is { Length: > 0 } name ? name : null;
        }
        catch (XmlException)
        {
            return null;
        }
    }

    /// <summary>The file with this UUID added; null if it has one, or cannot be read.</summary>
    public static string? WithUuid(string path, string uuid)
    {
        try
        {
            if (XDocument.Load(path).Root is not { } domain || domain.Element("uuid") is not null)
                return null;
            domain.AddFirst(new XElement("uuid", uuid));
            return domain.ToString(SaveOptions.DisableFormatting);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or XmlException)
        {
            return null; // virsh will say what is wrong with it
        }
    }

    private static bool NextChild(XmlReader reader, string name)
    {
        while (reader.Read())
        {
            if (reader is { Depth: 1, NodeType: XmlNodeType.Element } && reader.Name == name)
                return true;
        }

        return false;
    }
}
