using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Formats.Ipvsadm;
using ClusterPortal.Shared.Ipvs;

// Public since the first release, so the namespace does not follow the folder.
namespace ClusterPortal.Shared.Formats;

/// <summary>Understands one command in ipvsadm's options, and refuses in words what ipvsadm would refuse.</summary>
public static class IpvsadmArguments
{
    /// <summary>Seconds of a bare <c>-p</c>. ipvsadm's manual says 300, but the program sets 360.</summary>
    public const uint DefaultPersistence = 360;

    /// <param name="words">As given to ipvsadm, e.g. <c>--add-service -t 192.0.2.1:80 -s rr</c>.</param>
    /// <param name="host">Finds the address of a name.</param>
    /// <param name="port">Finds the number of a service's name.</param>
    /// <returns>Null after an error.</returns>
    public static (IpvsadmCommand? Command, IReadOnlyList<string> Errors) Read(IReadOnlyList<string> words, Func<string, string?> host, Func<string, int?> port)
    {
        var errors = new Complaints();
        var tokens = words.Select((word, i) => new Token(word, i + 1)).ToList();
        return (IpvsadmParser.Parse(tokens, host, errors, port, strict: true), errors);
    }

    private sealed class Complaints : List<string>, IComplaints
    {
        public void Warn(int column, Sentence what) => Add(what.ToString());

        public void Error(int column, Sentence message) => Add(message.ToString());
    }
}
