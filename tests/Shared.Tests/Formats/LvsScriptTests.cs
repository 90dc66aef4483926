using System.Diagnostics;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

public class LvsScriptTests
{
    private const string Service = "#!/bin/bash\nV=192.0.2.9\nipvsadm -A -t $V:80 -s rr\n";

    public static TheoryData<string> Scripts =>
    [
        "POOL=\"10.0.0.1 10.0.0.2\"\ncase \"$1\" in\nstop) ipvsadm -C;;\nstart|up)\n for s in $POOL; do\n ipvsadm -a -t ${V}:80 -r $s -g "
            + "-w 2; done\n ;;\nesac",
        "R=(10.0.0.1 # first\n 10.0.0.2)\nR+=(10.0.0.3)\nfor ((i=0; i<${#R[*]}; i++))\ndo ipvsadm -a -t $V:80 -r ${R[$i]}:80 -w "
            + "$((i*2+1))\ndone",
        "function add() { ipvsadm -a -t \"$V:80\" \\\n -r \"$1\" ${2:--g}; }\nstart() {\n add 10.0.0.1 -m\n add 10.0.0.2\n}\nstop() "
            + "{ ipvsadm -C; }\n$1",
        "for n in 10.0.0.{1..3} 10.0.1.{4,7}; do [ $n != 10.0.0.2 ] || continue; ipvsadm -a -t $V:80 -r $n -w ${n##*.} >/dev/null "
            + "2>&1; done",
        "i=1\nwhile [ $i -le 3 ]; do ipvsadm -a -t $V:80 -r 10.0.0.$i; i=`expr $i + 1`; done\nfor i in $(seq 7 8); do ipvsadm -a -t "
            + "$V:80 -r 10.0.0.$i; done",
        "A=\"ipvsadm -a -t $V:80\"\nif [ \"$1\" = stop ]; then ipvsadm -C\nelif [[ $1 == st* && $# -eq 1 ]]; then $A -r 10.0.0.1 -i; "
            + "exit 0\nfi\n$A -r 10.0.0.2",
        "ipvsadm -C\nR1=10.0.0.1; R2=10.0.0.2\nipvsadm -A -t $V:443 -p 60\nfor k in R1 R2; do ipvsadm -a -t $V:443 -r ${!k}; done # start",
        "declare -a S\nS[0]=10.0.0.1:81\nS[1]=10.0.0.2:82\nfor s in \"${S[@]}\"; do ipvsadm -a -t $V:80 -r ${s%:*}:${s#*:} -m; done",
        "ipvsadm -R <<EOF\n-a -t $V:80 -r 10.0.0.1 -g\nEOF\necho \"\n-a -t $V:80 -r 10.0.0.2 -m\n\" | ipvsadm -R",
    ];

    /// <summary>bash runs the script with an ipvsadm that only prints its arguments.</summary>
    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_script_gives_the_table_that_bash_would(string script)
    {
        const string printer = "ipvsadm() { if [ $1 = -R ]; then cat; else echo \"$@\"; fi >&3; }; exec 3>&1\n";
        using var bash = Process.Start(new ProcessStartInfo("bash", ["-c", printer + Service + script, "lvs", "start"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        })!;
        var expected = Read(("ipvsadm.rules", bash.StandardOutput.ReadToEnd())).Created().Table();
        Assert.Contains("-r 10.0.0.1", expected, StringComparison.Ordinal);
        Assert.Equal(expected, Read(("lvs", Service + script)).Created().Table());
    }

    [Fact]
    public void Addresses_come_from_the_directors_script_and_not_from_the_real_servers()
    {
        var report = Read(
            ("director.sh",
                Service + "ifconfig eth1:0 $V broadcast $V netmask 255.255.255.0 up\nip addr add 10.0.0.254/24 dev eth2\niptables -t "
                + "mangle -F\n"),
            ("real.sh", "#!/bin/sh\nifconfig lo:0 192.0.2.9 netmask 255.255.255.255\necho 1 >/proc/sys/net/ipv4/conf/all/arp_ignore\n"));
        Assert.Equal(["192.0.2.9/24 eth1", "10.0.0.254/24 eth2"],
            report.Created().Groups[0].Resources.OfType<IpResource>().Select(ip => $"{ip.Address}/{ip.PrefixLength} {ip.Interface}"));
        report.Differs("iptables is not imported");
        Assert.DoesNotContain(report.Lines, l => l is { File: "real.sh", Outcome: ImportOutcome.Warning });
    }

    [Theory]
    [InlineData("R=$(touch /nonexistent/ran; hostname -i)")]
    [InlineData("R=$2")]
    [InlineData(". /etc/sysconfig/pool")]
    [InlineData("R=10.0.0.7; if [ -f /etc/second ]; then R=10.0.0.8; fi")]
    public void A_value_that_the_script_does_not_determine_is_asked_for(string line)
    {
        var file = ("lvs", $"{Service}{line}\nS=$R\nipvsadm -a -t $V:80 -r $S:80\n");
        var report = Read(file);
        Assert.Null(report.Topology);
        Assert.Contains(report.Questions, q => q is { Key: "variable.R", Required: true });
        Assert.Single(report.Lines, l => l.Outcome is ImportOutcome.Error);
        Assert.All(report.Problems.Where(p => p.Severity == "error"), p => Assert.Equal("answer-needed", p.Code));
        Assert.Equal("10.0.0.1", Answered(["variable.R=10.0.0.1"], file).Created().VirtualServices[0].RealServers[0].Address);
    }

    [Fact]
    public void A_service_that_waits_for_an_answer_is_not_called_undefined()
    {
        var file = ("lvs", "#!/bin/sh\nipvsadm -A -t 192.0.2.9:80 -s $HOW\nipvsadm -a -t 192.0.2.9:80 -r 192.0.2.21\n");
        Assert.DoesNotContain("not defined", Read(file).Lines[2].Message);
        Assert.Single(Answered(["variable.HOW=rr"], file).Created().VirtualServices[0].RealServers);
    }

    [Fact]
    public void A_condition_of_the_node_is_a_warning_and_its_exit_ends_nothing()
    {
        var report =
            Read(
            ("lvs",
            Service + "[ -f /run/lock/lvs ] && exit 0\nif ping -c1 10.0.0.1; then ipvsadm -a -t $V:80 -r 10.0.0.1; else ipvsadm "
            + "-C; fi\n"));
        Assert.Single(report.Created().VirtualServices[0].RealServers);
        report.Differs("as if the condition held");
    }

    [Theory]
    [InlineData("for i in {1..99999999}; do :; done", "expands to more")]
    [InlineData("i=0; while [ $i -lt 1 ]; do :; done", "expands to more")]
    [InlineData("a=x; for i in {1..99}; do a=$a$a; done", "expands to more")]
    [InlineData("f() { f; }; f", "deeper than")]
    [InlineData("echo \"open", "never closed")]
    [InlineData("for i in 1; do :", "done is missing")]
    public void Malformed_and_endless_scripts_are_errors(string line, string message) => Assert.Contains(
        Read(("lvs", Service + line)).Lines, l =>
            l.Outcome is ImportOutcome.Error && l.Message.Contains(message, StringComparison.Ordinal));

    [Theory]
    [InlineData("ipvsadm -A -t $V:80 -s rr", false)]
    [InlineData("/sbin/ipvsadm -At \"${V}:80\" -s wlc >/dev/null", false)]
    [InlineData("ipvsadm -A --tcp-service 192.0.2.9:80", false)]
    [InlineData("ipvsadm -A -u $V:80", true)]
    [InlineData("ipvsadm -A -t $V:8080", true)]
    [InlineData("ipvsadm -A -t $OTHER:80", true)]
    [InlineData("ipvsadm -A -t $V:80 && ipvsadm -A -t $V:443", true)]
    public void A_line_of_another_branch_is_a_warning_only_if_its_service_is_not_imported(string line, bool warns)
    {
        var report = Read(("lvs", $"{Service}case $1 in\nstart) ipvsadm -a -t $V:80 -r 10.0.0.1;;\nrestart)\n{line}\n;;\nesac\n"));
        Assert.Equal(warns, report.Lines.Any(one => one.Message.Contains("its service is not imported", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_pasted_listing_gives_its_table() => Assert.Equal(
        Read(("rules", "-A -t 192.0.2.9:80 -s wlc -p 60\n-a -t 192.0.2.9:80 -r 10.0.0.1:81 -m -w 3\n")).Created().Table(),
        Read(("pasted", "[root@lb1 ~]# ipvsadm -Ln\nIP Virtual Server version 1.2.1 (size=4096)\nProt LocalAddress:Port Scheduler Flags\n"
            + "  -> RemoteAddress:Port Forward Weight ActiveConn InActConn\nTCP  192.0.2.9:80 wlc persistent 60\n  -> 10.0.0.1:81 Masq "
                + "3 0 0\n")).Created().Table());
}
