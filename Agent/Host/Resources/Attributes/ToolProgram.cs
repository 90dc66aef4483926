using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Host.Platform.Storage;

namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>What an OCF agent finds in place of Pacemaker's tools. Each passes its arguments to a <see cref="ToolSession"/>.</summary>
internal static class ToolProgram
{
    public const string SocketVariable = "CLUSTERPORTAL_TOOL_SOCKET";

    private const string Verb = "pacemaker-tool";

    /// <summary>The unsupported ones too, so that their calls are reported and never reach an installed Pacemaker.</summary>
    private static readonly string[] Names =
    [
        "crm_attribute", "crm_master", "attrd_updater", "crm_node", "crm_resource", "crm_mon", "pacemakerd", "cibadmin", "crmadmin",
        "crm_failcount", "crm_standby", "crm_simulate", "crm_ticket", "stonith_admin", "crm", "pcs",
    ];

    /// <value>For the scripts. While a package replaces the program, only /proc still has the running version.</value>
    public static IEnumerable<(string Name, string Value)> Variables => Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [("CLUSTERPORTAL_PROGRAM", Environment.ProcessPath!), ("CLUSTERPORTAL_ASSEMBLY", Environment.GetCommandLineArgs()[0])]
        : [("CLUSTERPORTAL_PROGRAM", $"/proc/{Environment.ProcessId}/exe")];

    /// <summary>
    /// Every action first asks for Pacemaker's version and then for the node's name. The script answers both, which saves two starts of
    /// this program.
    /// </summary>
    public static void Install(string folder) => ScriptFiles.Install(folder, Names, $$"""
        #!/bin/sh
        # Written by clusterportal-agent, which answers this call for the OCF agent of a coordinated clone.
        case "${0##*/} $*" in
            'pacemakerd -$' | 'pacemakerd --version') echo Pacemaker 2.1.5; exit ;;
            'crm_node -n') echo "$OCF_RESKEY_CRM_meta_on_node"; exit ;;
        esac
        exec "${CLUSTERPORTAL_PROGRAM:?}" ${CLUSTERPORTAL_ASSEMBLY:+"$CLUSTERPORTAL_ASSEMBLY"} {{Verb}} "${0##*/}" "$@"

        """);

    /// <summary>Null: the arguments are another command's. The released agent has a faster twin: build/packaging/tool-call.c.</summary>
    public static int? TryRun(string[] arguments)
    {
        if (arguments is not [Verb, var tool, ..])
            return null;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            socket.Connect(new UnixDomainSocketEndPoint(Environment.GetEnvironmentVariable(SocketVariable) ?? ""));
            using var reader = new StreamReader(new NetworkStream(socket));
            socket.Send(Encoding.UTF8.GetBytes(string.Join('\0', arguments[1..])));
            socket.Shutdown(SocketShutdown.Send);
            if (reader.ReadToEnd() is not [var code, .. var texts] || texts.Split('\0') is not [var output, var error])
                throw new IOException("it closed the connection");
            using var standardOutput = Console.OpenStandardOutput();
            standardOutput.Write(Encoding.UTF8.GetBytes(output));
            if (error.Length > 0)
                Console.Error.WriteLine($"{tool}: {error}");
            return code;
        }
        catch (Exception e) when (e is IOException or SocketException or ArgumentException)
        {
            Console.Error.WriteLine($"{tool}: clusterportal-agent answers only while it runs an action of the resource: {e.Message}");
            return ToolAnswer.NoQuorum.ExitCode;
        }
    }
}
