using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>A machine as a user names it: NAME=ADDRESS, or a name that resolves. The topology keeps the address.</summary>
internal sealed record NamedHost(string Name, IPAddress Address)
{
    private static readonly TimeSpan LongestLookup = TimeSpan.FromSeconds(10);

    public static NamedHost Read(string text)
    {
        if (text.Split('=', 2) is [var name, var written])
            return new(name, AddressIn(written));
        if (!IsName(text))
            throw Draft.Mistake($"{text} is not NAME or NAME=ADDRESS. Give the host's name, as in lb2=192.0.2.12.");
        return new(text, Resolve(text, AddressFamily.InterNetwork));
    }

    public static IPAddress AddressIn(string text) =>
        Addresses.Parse(text) ?? throw Draft.Mistake($"\"{text}\" is not an address such as 192.0.2.12 or 2001:db8::12.");

    /// <summary>The resolver would read a mistyped 192.0.2 as an address.</summary>
    public static bool IsName(string text) =>
        text.Any(char.IsAsciiLetter) && !IPAddress.TryParse(text, out _) && Uri.CheckHostName(text) == UriHostNameType.Dns;

    /// <param name="preferred">Decides if the name has addresses of both families.</param>
    public static IPAddress Resolve(string name, AddressFamily preferred)
    {
        // Debian gives a host's own name a loopback address, at which no other host reaches it.
        var usable = Lookup(name).Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal).Distinct().ToList();
        if (usable.Exists(address => address.AddressFamily == preferred))
            usable.RemoveAll(address => address.AddressFamily != preferred);
        return usable switch
        {
            [var only] => only,
            [] => throw Draft.Mistake($"{name} does not resolve to an address that other hosts can reach. Write {name}=ADDRESS."),
            _ => throw Draft.Mistake($"{name} has the addresses {string.Join(", ", usable)}. Choose one, as in {name}={usable[0]}."),
        };
    }

    private static IPAddress[] Lookup(string name)
    {
        try
        {
            return Dns.GetHostAddressesAsync(name).WaitAsync(LongestLookup).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }
}
