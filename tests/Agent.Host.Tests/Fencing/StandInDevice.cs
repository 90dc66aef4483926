using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>A fence agent built on the distribution's fencing.py. Its plugs are files, and it logs every time one is switched.</summary>
internal sealed class StandInDevice
{
    public const string Library = "/usr/share/fence/fencing.py";

    private readonly string _path;
    private readonly string _name;

    /// <param name="metadata">A command whose output replaces the agent's own metadata.</param>
    /// <param name="trait">An option of fencing.py, such as no_status or fabric_fencing.</param>
    public StandInDevice(TemporaryFolder folder, string? metadata = null, string name = "switch", string trait = "no_login")
    {
        (_path, _name) = (folder["fence_" + name], name);
        ExecutableFile.Write(_path, $$"""
            #!/usr/bin/python3
            import atexit, io, os, sys
            sys.path.append("/usr/share/fence")
            from fencing import *
            me, text, metadata = sys.argv[0], sys.stdin.read(), "{{metadata}}"
            if metadata and text == "action=metadata\n":
                sys.exit(1 if os.system(metadata) else 0)
            sys.stdin = io.StringIO(text)
            def get(_, o):
                return open(me + "." + o["--plug"]).read() if os.path.exists(me + "." + o["--plug"]) else "on"
            def put(_, o):
                if os.path.exists(me + ".broken"):
                    fail_usage("Failed: the relay is stuck")
                open("{{folder["all"]}}", "a").write("{{name}} " + o["--action"] + "\n")
                open(me + "." + o["--plug"], "w").write(o["--action"])
                open(me + ".log", "a").write(o["--action"] + " " + o["--plug"] + "\n")
            def plugs(_, o):
                open(me + ".listed", "w").close()
                return {}
            known = ["no_password", "no_login", "port", "{{trait}}"]
            atexit.register(atexit_handler)
            options = check_input(known, process_input(known))
            show_docs(options, {"shortdesc": "stand-in", "longdesc": "stand-in", "vendorurl": ""})
            sys.exit(fence_action(None, options, put, get, plugs, reboot_cycle_fn=lambda _, o: True))

            """);
    }

    /// <value>For example <c>off b</c>, <c>on b</c>.</value>
    public string[] Switched => File.Exists(_path + ".log") ? File.ReadAllLines(_path + ".log") : [];

    public bool WasMonitored => File.Exists(_path + ".listed");

    /// <summary>What all devices of the folder did, in order: for example <c>pdu-a off</c>.</summary>
    public static string[] AllSwitched(TemporaryFolder folder) => File.Exists(folder["all"]) ? File.ReadAllLines(folder["all"]) : [];

    public void Break() => File.WriteAllText(_path + ".broken", "");

    /// <summary>Changes a plug behind the cluster's back.</summary>
    public void Set(string plug, string state) => File.WriteAllText($"{_path}.{plug}", state);

    public FenceDevice With(params (string Name, string Value)[] parameters) => new()
    {
        Name = _name,
        Agent = _path,
        Nodes = ["b"],
        Attempts = 1,
        Parameters = parameters.ToDictionary(p => p.Name, p => p.Value, StringComparer.Ordinal),
    };
}
