using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>
/// What must hold for any bytes, for the mutation test and the fuzzer. Headings such as "==> name &lt;==" make several files of them.
/// </summary>
internal static class ImportLaws
{
    /// <summary>The files of each fixture folder as one input, and a shell script.</summary>
    public static IEnumerable<byte[]> Seeds(string fixtures) => Directory.GetDirectories(fixtures).Order(StringComparer.Ordinal)
        .Select(folder => string.Concat(Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(f => $"==> {Path.GetRelativePath(folder, f)} <==\n{File.ReadAllText(f)}\n")))
        .Append(
        "#!/bin/bash\nV=192.0.2.9; R=(10.0.0.{1..3})\nadd() { ipvsadm -a -t \"${V}:80\" -r $1 -w $((${1##*.}+1)); }\ncase $1 in\nstart)\n"
            + "ifconfig eth0:0 $V netmask 255.255.255.0\nipvsadm -R <<E\n-A -t $V:80\nE\nfor ((i=0;i<${#R[@]};i++)); do [ -f x ] && add "
                + "${R[$i]}; done;;\nesac\n")
        .Select(Encoding.UTF8.GetBytes);

    /// <exception cref="InvalidOperationException">The report contradicts itself.</exception>
    public static void Check(byte[] content)
    {
        var report = Importer.Read(new ImportRequest { Name = "c", Files = [new ImportFile("pasted", content)], AcceptSplitRisk = true });
        if (report.Lines.Any(l => l.Outcome is ImportOutcome.Error) != report.Topology is null)
            throw new InvalidOperationException("There is a topology despite an error, or none without one.");
        if (ImportText.HasErrors(report))
            return;
        _ = Exporter.Heartbeat(report.Topology!);
        _ = Exporter.Ldirectord(report.Topology!);
        _ = Exporter.Ipvsadm(report.Topology!);
        _ = Exporter.Keepalived(report.Topology!);
    }
}
