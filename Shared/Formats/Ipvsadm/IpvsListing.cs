using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>Reads what <c>ipvsadm -Ln</c> prints, as the commands that would make that table.</summary>
internal static class IpvsListing
{
    public static void Read(SourceFile source, IpvsadmReader table)
    {
        string[]? service = null;
        foreach (var line in source.Lines)
        {
            string[]? command = null;
            switch (Token.Split(Remarks.Cut(line)).Select(t => t.Text).ToArray())
            {
                case []:
                    break;
                case ["IP", "Virtual", ..] or ["->", "RemoteAddress:Port", ..]:
                    line.Ignored($"A heading of the listing.");
                    break;
                case ["Prot", ..]:
                    line.Warning(1,
                        $"A listing lacks thresholds and the servers that a health checker had removed. "
                        + $"Prefer the file that made the table.");
                    break;
                case ["FWM", var mark, "IPv6", var scheduler, .. var flags]:
                    command = ["-A", .. service = ["-f", mark, "-6"], "-s", scheduler, .. flags.Select(Flag).SelectMany(f => f)];
                    break;
                case [("TCP" or "UDP" or "SCTP" or "FWM") and var protocol, var place, var scheduler, .. var flags]:
                    service = [protocol switch { "TCP" => "-t", "UDP" => "-u", "SCTP" => "--sctp-service", _ => "-f" }, place];
                    command = ["-A", .. service, "-s", scheduler, .. flags.Select(Flag).SelectMany(f => f)];
                    break;
                case ["->", var server, ("Route" or "Local" or "Masq" or "Tunnel") and var method, var weight, ..]
                    when service is not null:
                    command =
                        ["-a", .. service, "-r", server, method switch { "Masq" => "-m", "Tunnel" => "-i", _ => "-g" }, "-w", weight];
                    break;
            }
            if (command is not null)
                table.Take(line, [.. command.Select(word => new Token(word, 1))]);
        }
    }

    private static string[] Flag(string word) => word switch
    {
        "persistent" => ["-p"],
        "mask" => ["-M"],
        "pe" => ["--pe"],
        "ops" => ["-o"],
        ['(', .. var flags, ')'] => ["-b", flags],
        _ => [word],
    };
}
